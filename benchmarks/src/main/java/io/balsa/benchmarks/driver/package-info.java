/**
 * The drivers: each system's best client library, and raw HTTP/1.1 for the systems that support it.
 *
 * <p>The load generator shares its cores with the servers, so its own cost affects the results.
 * {@link io.balsa.benchmarks.driver.HttpDriver} therefore uses one thread and one selector, builds requests from
 * prepared bytes, and parses responses only as far as needed. An {@link io.balsa.benchmarks.driver.HttpDialect} adapts
 * it to Balsa's API or to etcd's JSON gateway.
 *
 * <p>A {@link io.balsa.benchmarks.driver.Reader} reads back what a driver has written.
 */
@NullMarked
package io.balsa.benchmarks.driver;

import org.jspecify.annotations.NullMarked;
