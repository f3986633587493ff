package io.balsa.benchmarks.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Starts a class of the benchmarks in a dedicated JVM, which shares this process's standard error. */
public final class ChildJvm {
    private ChildJvm() {}

    /** Starts the process. The classes in {@code clientJar} replace those of this build. */
    public static Process start(List<String> flags, @Nullable Path clientJar, Class<?> main, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(java()));
        command.addAll(flags);
        command.add("-cp");
        command.add((clientJar == null ? "" : clientJar + File.pathSeparator) + System.getProperty("java.class.path"));
        command.add(main.getName());
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Returns the Java executable of this process. */
    static String java() {
        return ProcessHandle.current().info().command().orElse("java");
    }
}
