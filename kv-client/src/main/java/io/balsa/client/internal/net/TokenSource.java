package io.balsa.client.internal.net;

import io.balsa.client.internal.support.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the client's authentication token. One from a file is read again when the file has changed; as long as the new one cannot be
 * used, the old one stays. It goes into requests and nowhere else: no message shows it. Thread-safe, and no call waits for the disk.
 */
public final class TokenSource {
    public static final TokenSource NONE = new TokenSource("", null);

    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Null: the token does not change. */
    private final @Nullable Path file;
    /** Reads the file, since that may block. It ends when there is nothing to do, so nobody has to close it. */
    private final ThreadPoolExecutor reader = new ThreadPoolExecutor(
            1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("balsa-client-token"));

    /** Empty: none. */
    private volatile String token;
    /** When the file was to be read last. */
    private volatile long wantedAtNanos = System.nanoTime();
    /** Why the file is not used as it is now; empty: it is. */
    private volatile String problem = "";

    // Guarded by this.
    /** When the file was read last, at the beginning of that. */
    private long readAtNanos = System.nanoTime();
    /** When the token became another one; at first long ago. */
    private long changedAtNanos = System.nanoTime() - TimeUnit.DAYS.toNanos(1);

    private TokenSource(String token, @Nullable Path file) {
        this.token = token;
        this.file = file;
        reader.allowCoreThreadTimeOut(true);
    }

    /** Throws IllegalArgumentException for what no header can carry. */
    public static TokenSource of(String token) {
        if (!TokenFile.isToken(token)) {
            throw new IllegalArgumentException(
                    token.isEmpty()
                            ? "the token is empty"
                            : "invalid token: expected ASCII characters without whitespace");
        }
        return new TokenSource(token, null);
    }

    /** Throws UncheckedIOException, with the file's name, when there is no token in it. */
    public static TokenSource of(Path file) {
        try {
            // What comes from a pipe comes once.
            boolean isLasting = Files.isRegularFile(file);
            return new TokenSource(TokenFile.read(file), isLasting ? file : null);
        } catch (IOException unusable) {
            throw new UncheckedIOException(String.valueOf(unusable.getMessage()), unusable);
        }
    }

    /** What to send now; empty: nothing. A new one in the file is found within a second or so. */
    public String token() {
        long now = System.nanoTime();
        if (file != null && now - wantedAtNanos > LOOK_NANOS) {
            wantedAtNanos = now;
            reader.execute(() -> readFrom(file, now));
        }
        return token;
    }

    /** Looks at the file now: whether there is another token than the one that was sent at {@code sentAtNanos}. */
    public CompletableFuture<Boolean> isNewerThan(long sentAtNanos) {
        Path from = file;
        if (from == null) {
            return CompletableFuture.completedFuture(false);
        }
        long now = System.nanoTime();
        return CompletableFuture.supplyAsync(() -> readFrom(from, now) - sentAtNanos > 0, reader);
    }

    /** Unless that was done since {@code wanted}. Returns when the token changed last. */
    private synchronized long readFrom(Path from, long wanted) {
        if (readAtNanos - wanted >= 0) {
            return changedAtNanos;
        }
        readAtNanos = System.nanoTime();
        try {
            String found = TokenFile.read(from);
            problem = "";
            if (!found.equals(token)) {
                token = found;
                changedAtNanos = System.nanoTime(); // Not before: whoever has asked earlier may have the old one.
            }
        } catch (IOException unusable) {
            problem = String.valueOf(unusable.getMessage());
        }
        return changedAtNanos;
    }

    /** For messages: what the client has shown. Never the token. */
    @Override
    public String toString() {
        String kind = token.isEmpty() ? "no token" : file == null ? "a token" : "the token from " + file;
        return kind + (problem.isEmpty() ? "" : ", which could not be reloaded: " + problem);
    }
}
