package io.balsa.fuzz;

import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The Jazzer fuzz target. Jazzer finds its two public methods by name. */
public final class Search {
    /** Raises the allocation limit, because Jazzer's comparison hooks allocate heavily. */
    private static final int HOOKS_FACTOR = 32;

    private static @Nullable Trial trial;

    private Search() {}

    /**
     * Creates the test and writes its seed corpus.
     *
     * @param arguments the test's class name and the corpus directory
     */
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        Constructor<?> constructor = Class.forName(arguments[0]).getDeclaredConstructor();
        constructor.setAccessible(true);
        FuzzTest test = (FuzzTest) constructor.newInstance();
        write(test, Path.of(arguments[1]));
        trial = new Trial(test, HOOKS_FACTOR);
    }

    private static void write(FuzzTest test, Path directory) throws Exception {
        int number = 0;
        for (byte[] example : test.examples()) {
            Files.write(directory.resolve("example-" + number++), example);
        }
    }

    /** Checks one input. Jazzer reports any exception as a finding. */
    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        Objects.requireNonNull(trial).run(input);
    }
}
