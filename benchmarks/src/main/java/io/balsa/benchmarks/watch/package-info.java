/** Measures the cost of many watches on one server, and checks that each receives all its changes. */
@NullMarked
package io.balsa.benchmarks.watch;

import org.jspecify.annotations.NullMarked;
