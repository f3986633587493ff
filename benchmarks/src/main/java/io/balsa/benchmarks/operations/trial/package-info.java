/** One round of each {@link io.balsa.benchmarks.operations.trial.Operation}, with the checks of its results. */
@NullMarked
package io.balsa.benchmarks.operations.trial;

import org.jspecify.annotations.NullMarked;
