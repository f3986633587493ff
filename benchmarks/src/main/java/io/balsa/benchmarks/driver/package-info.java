/** Connects the load generator to a cluster, through a system's adapter or the light gRPC client. */
@NullMarked
package io.balsa.benchmarks.driver;

import org.jspecify.annotations.NullMarked;
