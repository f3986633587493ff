package io.balsa.port.http.server;

import io.vertx.core.Context;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Hands exchanges from any thread back to their event loop, which calls {@link Exchange#proceed} in the order of
 * arrival. They form a stack linked through {@link Exchange#nextReply}. Only the thread that finds the stack empty
 * wakes the event loop, so a batch of replies costs one wake-up and no allocation.
 */
final class ReplyQueue {
    private final AtomicReference<@Nullable Exchange> newest = new AtomicReference<>();
    private final Context context;

    ReplyQueue(Context context) {
        this.context = context;
    }

    void offer(Exchange exchange) {
        Exchange before;
        do {
            before = newest.get();
            exchange.nextReply = before;
        } while (!newest.compareAndSet(before, exchange));
        if (before == null) {
            context.runOnContext(_ -> drain());
        }
    }

    private void drain() {
        Exchange chain = newest.getAndSet(null);
        Exchange oldest = null;
        while (chain != null) {
            Exchange next = chain.nextReply;
            chain.nextReply = oldest;
            oldest = chain;
            chain = next;
        }
        while (oldest != null) {
            Exchange next = oldest.nextReply;
            oldest.nextReply = null;
            oldest.proceed();
            oldest = next;
        }
    }
}
