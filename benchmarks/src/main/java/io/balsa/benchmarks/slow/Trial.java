package io.balsa.benchmarks.slow;

import io.balsa.benchmarks.light.Sample;
import java.util.List;

/**
 * The raw result of injecting one fault into one fresh cluster.
 *
 * @param setup one line that describes the servers and the machine
 * @param seconds the duration of the fault
 * @param handoverSeconds the time until another server led instead of a faulty leader, or {@link Analysis#NEVER}
 * @param fullLoadPuts the number of successful puts that {@link Fault#FULL_LOAD} added
 */
record Trial(
        String system,
        String setup,
        Fault fault,
        int seconds,
        Counts counts,
        double handoverSeconds,
        long fullLoadPuts,
        List<Sample> samples) {}
