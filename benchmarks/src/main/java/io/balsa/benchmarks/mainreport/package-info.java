/** The main report: a fixed list of runs of {@code compare}, {@code operations} and {@code fleet}, written as one page. */
@NullMarked
package io.balsa.benchmarks.mainreport;

import org.jspecify.annotations.NullMarked;
