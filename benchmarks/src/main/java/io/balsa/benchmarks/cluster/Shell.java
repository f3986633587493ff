package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs short commands and captures their output. */
public final class Shell {
    private static final long TIMEOUT_SECONDS = 20;
    /** What a JVM prints first if the environment has options for it. */
    private static final String JVM_NOTICE = "(NOTE: )?Picked up \\w+_OPTIONS: .*";

    private Shell() {}

    /** Returns whether a command of this name is on the PATH. */
    public static boolean has(String command) {
        for (String directory : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
            if (Files.isExecutable(Path.of(directory, command))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the command's first line of output, or an empty string if there is none or it cannot be run. */
    public static String firstLine(List<String> command) {
        return output(command)
                .lines()
                .filter(line -> !line.matches(JVM_NOTICE))
                .findFirst()
                .orElse("")
                .trim();
    }

    /** Returns the command's standard output and error, or an empty string if it cannot be run. */
    public static String output(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return output;
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
