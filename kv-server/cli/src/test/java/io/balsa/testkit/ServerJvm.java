package io.balsa.testkit;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The command line of a JVM that runs {@code balsa} from the classes under test. */
public final class ServerJvm {
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private ServerJvm() {}

    static List<String> command() {
        return command(ClassArchive.options(classPath()));
    }

    /** @param options the JVM options, including the class path */
    static List<String> command(List<String> options) {
        List<String> command = new ArrayList<>(List.of(
                JAVA,
                "-Xmx256m",
                "-Xmn16m",
                "-XX:+UseSerialGC",
                // These JVMs live for seconds, so most compilation would not pay off.
                "-XX:TieredStopAtLevel=1",
                "-XX:CompileThresholdScaling=4"));
        command.addAll(options);
        command.add("io.balsa.Main");
        return command;
    }

    private static List<String> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(element -> !element.endsWith("test-classes"))
                .toList();
    }
}
