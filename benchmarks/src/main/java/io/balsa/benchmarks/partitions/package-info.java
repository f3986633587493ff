/** Measures the partition recipe of the Java client. */
@NullMarked
package io.balsa.benchmarks.partitions;

import org.jspecify.annotations.NullMarked;
