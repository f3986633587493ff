/** Reports the results: each run as a line of CSV, and medians and ranges as Markdown tables and SVG plots. */
@NullMarked
package io.balsa.benchmarks.report;

import org.jspecify.annotations.NullMarked;
