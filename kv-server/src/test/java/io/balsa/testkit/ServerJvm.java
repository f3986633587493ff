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
        return command(ClassArchive.options(classPath(false)));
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
                "-XX:CompileThresholdScaling=4",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED"));
        command.addAll(options);
        command.add("io.balsa.Main");
        return command;
    }

    /** Returns the JVM options for the class archive and the class path, for a main class among the tests. */
    public static List<String> optionsWithTestClasses() {
        List<String> options = new ArrayList<>(ClassArchive.options(classPath(false)));
        // An archive stays valid if its class path, which is the last option, is extended at the end.
        int last = options.size() - 1;
        options.set(last, options.get(last) + File.pathSeparator + String.join(File.pathSeparator, classPath(true)));
        return options;
    }

    private static List<String> classPath(boolean ofTests) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(element -> element.endsWith("test-classes") == ofTests)
                .toList();
    }
}
