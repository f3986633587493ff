/** Compares embedded Balsa with embedded Hazelcast, using the applications in {@code benchmarks/hosts}. */
@NullMarked
package io.balsa.benchmarks.embedded;

import org.jspecify.annotations.NullMarked;
