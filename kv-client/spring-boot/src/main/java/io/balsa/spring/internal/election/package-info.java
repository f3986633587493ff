/**
 * The application's elections. {@code Candidacies} has a {@code Candidate} for each, and a {@code Term} admits and
 * interrupts the tasks of one leadership.
 *
 * <p>The loggers are named as if the classes were in {@code io.balsa.spring}, because applications configure them.
 */
@NullMarked
package io.balsa.spring.internal.election;

import org.jspecify.annotations.NullMarked;
