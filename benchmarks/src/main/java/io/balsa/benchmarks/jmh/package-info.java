/**
 * JMH benchmarks of the hot path, in parts and as a whole: {@code java -jar benchmarks/target/benchmarks.jar}.
 *
 * <p>Benchmarks of non-public classes are in those classes' packages: {@code io.balsa.peer.transport},
 * {@code io.balsa.storage.log}, {@code io.balsa.port.http.server} and {@code io.balsa.client}.
 * {@link io.balsa.benchmarks.jmh.Regress} compares two result files.
 */
@NullMarked
package io.balsa.benchmarks.jmh;

import org.jspecify.annotations.NullMarked;
