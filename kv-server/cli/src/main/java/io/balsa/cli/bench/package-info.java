/** {@code balsa bench}: measures the throughput and latency of a cluster, and identifies the bottleneck. */
@NullMarked
package io.balsa.cli.bench;

import org.jspecify.annotations.NullMarked;
