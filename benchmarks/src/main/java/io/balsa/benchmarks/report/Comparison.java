package io.balsa.benchmarks.report;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;

/** A program that measures several systems, and whose results can be a section of the main report. */
public interface Comparison extends Callable<Integer> {
    /** Returns why each of the systems that cannot run on this machine is unavailable. */
    List<String> missing();

    /** Measures, writes its files, and returns the exit status. */
    @Override
    Integer call() throws IOException, InterruptedException;

    /** Returns a line for each measured system, which starts with its name. */
    List<String> versions();

    Results results();

    /** Returns the results as one table in Markdown. */
    default String summary() {
        return Summary.of(results());
    }
}
