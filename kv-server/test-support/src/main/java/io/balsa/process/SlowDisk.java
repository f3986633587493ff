package io.balsa.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delays or blocks the flushes of a process, as described in {@code slow-disk.c}. Needs Linux 5.19 and a C compiler.
 * Thread-safe. The benchmarks also use this class, so it must not depend on test code.
 */
public final class SlowDisk {
    private static final Duration HUNG = Duration.ofMillis(Integer.MAX_VALUE);

    private static @Nullable Path launcher;

    private final Path control;

    /** Creates a handle whose state is kept in the file {@code control}. Without that file, the disk is healthy. */
    public SlowDisk(Path control) {
        this.control = control.toAbsolutePath();
    }

    /** Returns why flushes cannot be delayed on this machine, or nothing if they can. */
    public static Optional<String> unavailable() {
        try {
            run(launcher().toString(), "/dev/null", "true");
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of("slow disks need Linux 5.19 and a C compiler (cc): " + failed.getMessage());
        }
    }

    /** Returns a command line that runs {@code command} on this disk. The started process is the command itself. */
    public List<String> wrap(List<String> command) throws IOException {
        return Stream.concat(Stream.of(launcher().toString(), control.toString()), command.stream())
                .toList();
    }

    /** Adds this time to every flush, including those that are waiting. The setting outlasts restarts. */
    public void delay(Duration extra) {
        delay(extra, Duration.ZERO, 0);
    }

    /** Like {@link #delay(Duration)}, and also adds {@code stall} to a random {@code stallPercent} of the flushes. */
    public synchronized void delay(Duration extra, Duration stall, int stallPercent) {
        try {
            Path next = control.resolveSibling(control.getFileName() + ".next");
            Files.writeString(next, extra.toMillis() + " " + stall.toMillis() + " " + stallPercent);
            Files.move(next, control, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Blocks every flush until {@link #heal} or {@link #delay} is called. The process can still be killed. */
    public void hang() {
        delay(HUNG);
    }

    /** Removes the delay and releases waiting flushes. */
    public void heal() {
        delay(Duration.ZERO);
    }

    private static synchronized Path launcher() throws IOException {
        if (launcher == null) {
            Path directory = Files.createTempDirectory("balsa-slow-disk");
            Path source = directory.resolve("slow-disk.c");
            Path executable = directory.resolve("slow-disk");
            Stream.of(directory, source, executable)
                    .forEach(path -> path.toFile().deleteOnExit());
            try (InputStream text = SlowDisk.class.getResourceAsStream("/process/slow-disk.c")) {
                Files.copy(Objects.requireNonNull(text, "slow-disk.c is not on the class path"), source);
            }
            run("cc", "-o", executable.toString(), source.toString());
            launcher = executable;
        }
        return launcher;
    }

    private static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command[0] + " failed: " + output.strip());
        }
    }
}
