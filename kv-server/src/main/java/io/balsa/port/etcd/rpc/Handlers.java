package io.balsa.port.etcd.rpc;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The registry of one event loop's handlers. Methods without a handler fail with {@code UNIMPLEMENTED}. */
public final class Handlers {
    /** A method and its handler. {@code open} starts a call and returns the receiver of its requests. */
    public record Entry<Q extends Message, R extends Message>(
            Method<Q, R> method, Function<Call<R>, RequestStream<Q>> open) {}

    private final ScheduledExecutorService loop;
    private final List<Entry<?, ?>> entries = new ArrayList<>();

    public Handlers(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /** Returns the event loop on which these handlers run. */
    public ScheduledExecutorService loop() {
        return loop;
    }

    /**
     * Registers the handler of a method that takes a single request.
     *
     * @param handler must not block; it ends the call, now or later, or throws {@link RpcException}
     * @throws IllegalArgumentException if the method is bidirectional
     */
    public <Q extends Message, R extends Message> void unary(Method<Q, R> method, BiConsumer<Q, Call<R>> handler) {
        if (method.kind() == Method.Kind.BIDIRECTIONAL) {
            throw new IllegalArgumentException(method.name() + " is bidirectional");
        }
        entries.add(new Entry<>(method, call -> request -> handler.accept(request, call)));
    }

    /**
     * Registers the handler of a bidirectional method.
     *
     * @param open called when a call starts; returns the receiver of its requests
     * @throws IllegalArgumentException if the method is not bidirectional
     */
    public <Q extends Message, R extends Message> void stream(
            Method<Q, R> method, Function<Call<R>, RequestStream<Q>> open) {
        if (method.kind() != Method.Kind.BIDIRECTIONAL) {
            throw new IllegalArgumentException(method.name() + " is not bidirectional");
        }
        entries.add(new Entry<>(method, open));
    }

    public List<Entry<?, ?>> entries() {
        return List.copyOf(entries);
    }
}
