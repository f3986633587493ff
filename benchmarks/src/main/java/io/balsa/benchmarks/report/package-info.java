/**
 * From single runs to tables: every run is a line in a CSV file, medians and spreads over the rounds are tables in
 * Markdown and curves in SVG.
 */
@NullMarked
package io.balsa.benchmarks.report;

import org.jspecify.annotations.NullMarked;
