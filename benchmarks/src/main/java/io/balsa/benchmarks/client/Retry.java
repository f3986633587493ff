package io.balsa.benchmarks.client;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Retries calls while a cluster starts or recovers. */
public final class Retry {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private Retry() {}

    /** Returns the first successful result, or throws the last failure after {@link Store#WAIT}. */
    public static <T> T call(Callable<T> call) throws Exception {
        long begin = System.nanoTime();
        while (true) {
            try {
                return call.call();
            } catch (Exception failed) { // The client libraries declare Exception.
                if (failed instanceof InterruptedException || System.nanoTime() - begin > Store.WAIT.toNanos()) {
                    throw failed;
                }
                Thread.sleep(PAUSE);
            }
        }
    }

    /** Calls {@link KeyValues#createDirectory} until it succeeds. */
    public static void createDirectory(KeyValues client, String directory) throws Exception {
        var _ = call(() -> {
            client.createDirectory(directory);
            return true;
        });
    }
}
