package io.balsa.client.internal.net;

import io.balsa.client.internal.support.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the client's authentication token. A token file is reloaded when it changes; if the new contents are
 * invalid, the previous token stays in use. The token never appears in messages. Thread-safe, and calls never block on
 * the disk.
 */
public final class TokenSource {
    public static final TokenSource NONE = new TokenSource("", null);

    private static final long RELOAD_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The token file, or null if the token is fixed. */
    private final @Nullable Path file;
    /** Performs the blocking file reads. Its thread exits when idle, so the executor needs no shutdown. */
    private final Executor reader;

    /** The current token, or empty for none. */
    private volatile String token;
    /** When a reload was last requested. */
    private volatile long reloadRequestedAtNanos = System.nanoTime();
    /** The reason why the last reload failed, or empty if it succeeded. */
    private volatile String problem = "";

    // Guarded by this.
    /** When the last read of the file began. */
    private long readAtNanos = System.nanoTime();
    /** When the token last changed. Initially far in the past. */
    private long changedAtNanos = System.nanoTime() - TimeUnit.DAYS.toNanos(1);

    private TokenSource(String token, @Nullable Path file) {
        this.token = token;
        this.file = file;
        // A thread factory in the constant NONE would retain the class loader of the first application.
        this.reader = file == null ? Runnable::run : newReader();
    }

    private static Executor newReader() {
        return new ThreadPoolExecutor(
                0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("balsa-client-token"));
    }

    /** Creates a source with a fixed token. Throws IllegalArgumentException if it is not a valid header value. */
    public static TokenSource of(String token) {
        if (!TokenFile.isToken(token)) {
            throw new IllegalArgumentException(
                    token.isEmpty()
                            ? "the token is empty"
                            : "invalid token: expected ASCII characters without whitespace");
        }
        return new TokenSource(token, null);
    }

    /** Creates a source that reads a file. Throws UncheckedIOException if the file contains no valid token. */
    public static TokenSource of(Path file) {
        try {
            // A pipe can be read only once, so reload only regular files.
            boolean isReloadable = Files.isRegularFile(file);
            return new TokenSource(TokenFile.read(file), isReloadable ? file : null);
        } catch (IOException unusable) {
            throw new UncheckedIOException(String.valueOf(unusable.getMessage()), unusable);
        }
    }

    /** Returns the current token, or empty for none. Triggers a background reload at most once per second. */
    public String token() {
        long now = System.nanoTime();
        if (file != null && now - reloadRequestedAtNanos > RELOAD_INTERVAL_NANOS) {
            reloadRequestedAtNanos = now;
            reader.execute(() -> readFrom(file, now));
        }
        return token;
    }

    /** Reloads the file, and reports whether the token has changed since {@code sentAtNanos}. */
    public CompletableFuture<Boolean> isNewerThan(long sentAtNanos) {
        Path from = file;
        if (from == null) {
            return CompletableFuture.completedFuture(false);
        }
        long now = System.nanoTime();
        return CompletableFuture.supplyAsync(() -> readFrom(from, now) - sentAtNanos > 0, reader);
    }

    /** Reloads the file unless it has been read since {@code requestedAtNanos}. Returns when the token last changed. */
    private synchronized long readFrom(Path from, long requestedAtNanos) {
        if (readAtNanos - requestedAtNanos >= 0) {
            return changedAtNanos;
        }
        readAtNanos = System.nanoTime();
        try {
            String found = TokenFile.read(from);
            problem = "";
            if (!found.equals(token)) {
                token = found;
                // Read the clock after setting the token, so that requests sent after this time have the new token.
                changedAtNanos = System.nanoTime();
            }
        } catch (IOException unusable) {
            problem = String.valueOf(unusable.getMessage());
        }
        return changedAtNanos;
    }

    /** Describes the credentials for error messages, without revealing the token. */
    @Override
    public String toString() {
        String kind = token.isEmpty() ? "no token" : file == null ? "a token" : "the token from " + file;
        return kind + (problem.isEmpty() ? "" : ", which could not be reloaded: " + problem);
    }
}
