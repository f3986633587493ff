/**
 * The drivers: each system's best client library.
 *
 * <p>A {@link io.balsa.benchmarks.driver.Reader} reads back what a driver has written.
 */
@NullMarked
package io.balsa.benchmarks.driver;

import org.jspecify.annotations.NullMarked;
