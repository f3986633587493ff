package io.balsa.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the failures of a server that a restart would hide: exits that the test did not cause, and errors and stack
 * traces in its log. Broken invariants and diverged states are logged as errors. Thread-safe.
 */
public final class FailureMonitor {
    /** Part of the error that a server logs when its disk or its quota is full. */
    public static final String LOW_SPACE = " is low on storage space";

    /** Parts of the errors that a server logs when it replaces a corrupt store. */
    public static final List<String> CORRUPTION =
            List.of("CorruptStoreException", " has a corrupt store", " quarantined its corrupt store");

    /** The start of a log record, or of a report by the JVM. */
    private static final Pattern RECORD =
            Pattern.compile("(?m)^(?=\\d{4}-\\d\\d-\\d\\d|Exception in thread |# A fatal error)");

    private static final Pattern FAILURE =
            Pattern.compile("^(\\S+ ERROR |Exception in thread |# A fatal error)|\n\tat ");

    /** Vert.x removes a port's event loops before it closes the port, and drops a connection that arrives in between. */
    private static final Pattern ACCEPTED_WHILE_CLOSING =
            Pattern.compile("Failed to register an accepted channel.*\n.*\n.*VertxEventLoopGroup\\.next");

    private final ServerProcess server;
    private long checkedBytes;

    /** Monitors the server from the current end of its log. */
    public FailureMonitor(ServerProcess server) {
        this.server = server;
        this.checkedBytes = server.log().toFile().length();
    }

    /**
     * Returns a description of each failure since the last call.
     *
     * @param expected texts that identify the failures which the test has provoked, and which are omitted
     */
    public synchronized List<String> poll(List<String> expected) throws IOException {
        List<String> failures = new ArrayList<>(inLog(newLines(), expected));
        server.exits().takeUnexpected().stream()
                .map(FailureMonitor::exit)
                .filter(exit -> !expected.contains(exit))
                .forEach(failures::add);
        return failures;
    }

    /** Discards the failures since the last {@link #poll}. */
    public void skip() throws IOException {
        poll(List.of());
    }

    /** Returns the description of an unexpected exit. */
    public static String exit(int code) {
        return "exited unexpectedly with code " + code;
    }

    /** Returns the first two lines of each failure in a log, unless it contains one of the expected texts. */
    public static List<String> inLog(String log, List<String> expected) {
        return RECORD.splitAsStream(log)
                .filter(record -> FAILURE.matcher(record).find())
                .filter(record -> !ACCEPTED_WHILE_CLOSING.matcher(record).find())
                .filter(record -> expected.stream().noneMatch(record::contains))
                .map(record -> String.join(" | ", record.lines().limit(2).toList()))
                .toList();
    }

    private String newLines() throws IOException {
        if (Files.notExists(server.log())) {
            return "";
        }
        try (InputStream log = Files.newInputStream(server.log())) {
            log.skipNBytes(checkedBytes);
            byte[] added = log.readAllBytes();
            int complete = added.length;
            while (complete > 0 && added[complete - 1] != '\n') {
                complete--;
            }
            checkedBytes += complete;
            return new String(added, 0, complete, StandardCharsets.UTF_8);
        }
    }
}
