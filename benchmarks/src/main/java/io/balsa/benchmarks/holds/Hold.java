package io.balsa.benchmarks.holds;

import io.balsa.benchmarks.client.Adapter;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What a client takes many of. */
enum Hold {
    LOCKS("Locks"),
    REGISTRATIONS("Registrations"),
    WAITS("Waits for locks"),
    CANDIDATES("Waiting candidates");

    final String title;

    Hold(String title) {
        this.title = title;
    }

    /** Returns whether another client holds the locks. */
    boolean waits() {
        return this == WAITS || this == CANDIDATES;
    }

    /** Starts to take {@code count} holds at the same time. */
    CompletableFuture<?> take(Adapter client, int count) {
        return CompletableFuture.allOf(IntStream.range(0, count)
                .mapToObj(number -> name() + "/" + number)
                .map(name -> switch (this) {
                    case REGISTRATIONS -> client.register(name, "10.0.0.7:80");
                    case LOCKS, WAITS -> client.lockAsync(name);
                    case CANDIDATES -> client.campaign(name);
                })
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the number of keys, or of holders and waiters, that the servers have. */
    long count(Adapter client) throws Exception {
        return this == REGISTRATIONS ? client.count(name()) : client.queueEntries(name());
    }
}
