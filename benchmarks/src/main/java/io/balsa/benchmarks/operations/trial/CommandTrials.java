package io.balsa.benchmarks.operations.trial;

import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Store.Put;
import io.balsa.benchmarks.report.Spread;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Measures the median milliseconds of a command that is repeated for a round's duration, and checks its effect. */
final class CommandTrials {
    private static final String VALUE = "blue";

    private CommandTrials() {}

    static double put(Trial trial) throws Exception {
        create(trial);
        List<Double> millis = trial.repeat(() -> millis(trial.cli().line("put", trial.key(0), VALUE), ""));
        WrongResultException.expect(
                "a key's version", millis.size(), trial.client(0).overwrites(trial.key(0)));
        return Spread.of(millis).median();
    }

    static double get(Trial trial) throws Exception {
        create(trial);
        return Spread.of(trial.repeat(() -> getMillis(trial))).median();
    }

    static double lock(Trial trial) throws Exception {
        return Spread.of(trial.repeat(() -> lockMillis(trial))).median();
    }

    /** Returns the median difference between a {@code lock} and the {@code get} that follows it. */
    static double lockBeyondGet(Trial trial) throws Exception {
        create(trial);
        return Spread.of(trial.repeat(() -> lockMillis(trial) - getMillis(trial)))
                .median();
    }

    private static void create(Trial trial) throws Exception {
        trial.client(0).create(trial.key(0), VALUE.getBytes(StandardCharsets.UTF_8), Put.PLAIN);
    }

    private static double getMillis(Trial trial) throws Exception {
        return millis(trial.cli().line("get", trial.key(0)), VALUE);
    }

    private static double lockMillis(Trial trial) throws Exception {
        String directory = trial.directory() + "-locks";
        double millis = millis(trial.cli().line("lock", Store.key(directory, 0), "--", "echo", "held"), "held");
        WrongResultException.expect("remaining locks", 0, trial.client(0).locksHeld(directory));
        return millis;
    }

    /** Runs a command, which must succeed and print {@code expected}. Its output must fit into a pipe's buffer. */
    static double millis(List<String> command, String expected) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            process.getOutputStream().close();
            if (!process.waitFor(Store.WAIT)) {
                throw new IOException(command + " has timed out");
            }
            double millis = (System.nanoTime() - begin) / 1e6;
            String output = process.inputReader().readAllAsString();
            if (process.exitValue() != 0 || !output.contains(expected)) {
                throw new WrongResultException(
                        command + " exited with " + process.exitValue() + " and printed: " + output);
            }
            return millis;
        } finally {
            process.destroyForcibly();
        }
    }
}
