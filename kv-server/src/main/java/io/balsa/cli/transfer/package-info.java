/**
 * {@code balsa export} and {@code balsa import}.
 *
 * <p>An import has three phases, each of which streams. {@code ImportFile} parses and validates the input into a
 * temporary {@code Spool}. One {@code Pass} then compares the entries with the cluster, and a second one writes them
 * with conditional puts.
 */
@NullMarked
package io.balsa.cli.transfer;

import org.jspecify.annotations.NullMarked;
