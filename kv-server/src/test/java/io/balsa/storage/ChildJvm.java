package io.balsa.storage;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts a child JVM for tests that kill or crash the process. */
public final class ChildJvm {
    private ChildJvm() {}

    /** Starts {@code main} with this JVM's class path, and discards its standard error. */
    public static Process start(Class<?> main, List<String> args) throws IOException {
        return start(List.of(), main, args);
    }

    /** Starts {@code main} under a wrapper command, such as {@code strace} or {@code env}. */
    public static Process start(List<String> prefix, Class<?> main, List<String> args) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-CreateCoredumpOnCrash",
                "-XX:ErrorFile=/dev/null",
                "-Xmx256m"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add(main.getName());
        command.addAll(args);
        return new ProcessBuilder(command)
                .redirectErrorStream(false)
                .redirectError(ProcessBuilder.Redirect.to(new File("/dev/null")))
                .start();
    }

    public static BufferedReader lines(Process process) {
        return process.inputReader(StandardCharsets.UTF_8);
    }
}
