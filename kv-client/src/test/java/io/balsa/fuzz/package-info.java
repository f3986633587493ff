/**
 * Fuzzing of Balsa's parsers. Each parser has a {@link io.balsa.fuzz.FuzzTest} that defines what must hold for any
 * input.
 *
 * <p>As a JUnit test, it runs on the regression inputs in {@code src/test/resources/fuzz/} and on a fixed number of
 * random mutations. {@code kv-server/fuzz} runs it with coverage-guided inputs from Jazzer.
 */
@NullMarked
package io.balsa.fuzz;

import org.jspecify.annotations.NullMarked;
