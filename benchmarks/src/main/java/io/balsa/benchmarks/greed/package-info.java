/** Measures how a client that sends as fast as it can affects the latency of another client. */
@NullMarked
package io.balsa.benchmarks.greed;

import org.jspecify.annotations.NullMarked;
