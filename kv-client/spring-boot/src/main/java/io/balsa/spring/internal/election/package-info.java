/**
 * The application's elections. {@code Candidacies} has a {@code Candidate} for each, and a {@code Term} admits and
 * interrupts the tasks of one leadership.
 */
@NullMarked
package io.balsa.spring.internal.election;

import org.jspecify.annotations.NullMarked;
