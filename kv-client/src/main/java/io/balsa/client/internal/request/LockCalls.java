package io.balsa.client.internal.request;

import io.balsa.client.Consistency;
import io.balsa.client.Holder;
import io.balsa.client.Key;
import io.balsa.client.LockInfo;
import io.balsa.client.LockPage;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.JsonFields;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.LockResponses;
import io.balsa.client.internal.protocol.NumberFields;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.support.JsonBytes;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Utf8;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the calls for locks. */
public final class LockCalls {
    /**
     * The margin for the response to a long poll, on top of the time that the server may wait. The call's deadline is
     * {@code 2 * (wait + SLACK)}, because a single attempt may use only half of the deadline.
     */
    private static final Duration SLACK = Duration.ofSeconds(5);

    private LockCalls() {}

    /**
     * The response to a lock request.
     *
     * @param holds true if the lease holds the lock, or false if it is waiting in the queue
     */
    public record LockResponse(String name, LeaseCalls.Granted lease, boolean holds) {
        static LockResponse read(HttpTransport.Reply reply) throws IOException {
            JsonFields fields = JsonFields.of(reply);
            boolean holds = reply.status() == 201;
            Duration ttl = fields.millis("ttlMillis");
            long lease = fields.number(holds ? "fence" : "lease");
            return new LockResponse(fields.text("name", ""), new LeaseCalls.Granted(lease, ttl), holds);
        }
    }

    /**
     * Builds an idempotent lock request.
     *
     * @param queues whether to join the queue if the lock is held, instead of failing with {@code lock_held}
     * @param options must contain an idempotency key
     * @param release revokes a lease that was granted under another name
     */
    public static Call<LockResponse> acquire(
            String name,
            Duration ttl,
            String value,
            boolean queues,
            CallOptions options,
            Consumer<LeaseCalls.Granted> release) {
        byte[] holder = Utf8.encode(value, "value");
        JsonBytes json = new JsonBytes(64 + value.length());
        json.raw("{\"ttl\":\"" + Lifetime.text(ttl) + "\",\"value\":");
        json.text(holder, Integer.MAX_VALUE);
        byte[] body = json.raw("}").toBytes();
        RequestTarget target = RequestTarget.lock(name).flag("queue", queues);
        Operation.Decoder<LockResponse> decoder = reply -> {
            LockResponse response = LockResponse.read(reply);
            if (!response.name().equals(name)) {
                release.accept(response.lease());
                throw renamed(response.name());
            }
            return response;
        };
        Key key = Key.of(name);
        BatchEntry.Op op = queues ? BatchEntry.Op.LOCK : BatchEntry.Op.TRY_LOCK;
        return Requests.write("lock", key, "POST", target, body, decoder, options)
                .batchedAs(options.batchEntry(
                        BatchEntry.Queue.ACQUISITIONS, op, key.bytes(), holder, Precondition.NONE, Lifetime.ttl(ttl)));
    }

    /**
     * Builds a read-only long poll that waits until the queued {@code lease} holds the lock. It fails with
     * {@code lock_held} when {@code wait} has passed.
     *
     * @param isShared whether the wait also succeeds once all earlier entries have the same value
     * @param isProbe whether an attempt must not wait, because the client needs a response to end its backoff
     */
    public static Call<Holder> await(
            String name, long lease, Duration wait, boolean isShared, BooleanSupplier isProbe, CallOptions given) {
        CallOptions options = given.withConsistency(Consistency.LEASE) // Routes the call to the leader.
                .withDeadline(wait.plus(SLACK).multipliedBy(2));
        Supplier<HttpTransport.Request> request = () -> Operation.getRequest(RequestTarget.lock(name)
                .with("place", lease)
                .flag("shared", isShared)
                .with("wait", (isProbe.getAsBoolean() ? 1 : Math.max(1, wait.toMillis())) + "ms"));
        return new Call<>(new Operation<>("lock", Key.of(name), true, false, request, null, holderOf(name)), options);
    }

    /** Builds a request to step down. {@code options} must have an idempotency key. */
    public static Call<Long> stepDown(String name, long fence, CallOptions options) {
        RequestTarget target =
                RequestTarget.path("/v1/step-down").with("name", name).with("fence", fence);
        Operation.Decoder<Long> decoder = reply -> NumberFields.of(reply).need("fence");
        return Requests.write("step down", Key.of(name), "POST", target, Requests.NO_BODY, decoder, options);
    }

    public static Call<Holder> holder(String name, CallOptions options) {
        return Requests.read("holder", Key.of(name), RequestTarget.lock(name), holderOf(name), options);
    }

    public static Call<LockInfo> info(String name, boolean withQueue, CallOptions options) {
        RequestTarget target = RequestTarget.lock(name).flag("queue", withQueue);
        return Requests.read(
                withQueue ? "lockInfo" : "holder", Key.of(name), target, reply -> lock(name, reply), options);
    }

    /** Builds the call for a page of locks without their queues. */
    public static Call<LockPage> holders(String prefix, @Nullable String cursor, CallOptions options) {
        RequestTarget target = listing(prefix).with("limit", 1_000).with("cursor", cursor);
        return Requests.read("locks", null, target, LockResponses::page, options);
    }

    /** Returns the holders of all pages. {@code fetch} returns the page at a cursor, which is null for the first. */
    public static List<Holder> allHolders(Function<@Nullable String, LockPage> fetch) {
        List<Holder> holders = new ArrayList<>();
        String cursor = null;
        do {
            LockPage page = fetch.apply(cursor);
            page.items().forEach(lock -> holders.add(lock.holder()));
            cursor = page.cursor();
        } while (cursor != null);
        return List.copyOf(holders);
    }

    /** Asynchronous version of {@link #allHolders}. Cancelling its result cancels the page in flight. */
    public static CompletableFuture<List<Holder>> allHoldersAsync(
            Function<@Nullable String, CompletableFuture<LockPage>> fetch) {
        CompletableFuture<List<Holder>> all = new CompletableFuture<>();
        collect(fetch.apply(null), fetch, new ArrayList<>(), all);
        return all;
    }

    private static void collect(
            CompletableFuture<LockPage> next,
            Function<@Nullable String, CompletableFuture<LockPage>> fetch,
            List<Holder> holders,
            CompletableFuture<List<Holder>> all) {
        var _ = all.whenComplete((result, failure) -> next.cancel(false));
        var unusedToo = next.whenComplete((page, failure) -> {
            if (failure != null) {
                all.completeExceptionally(failure);
                return;
            }
            try {
                page.items().forEach(lock -> holders.add(lock.holder()));
                if (page.cursor() == null) {
                    all.complete(List.copyOf(holders));
                } else if (!all.isDone()) {
                    collect(fetch.apply(page.cursor()), fetch, holders, all);
                }
            } catch (RuntimeException | Error thrown) {
                all.completeExceptionally(thrown);
            }
        });
    }

    public static Call<LockPage> list(String prefix, @Nullable String cursor, CallOptions options) {
        RequestTarget target = listing(prefix).flag("queue", true).with("cursor", cursor);
        return Requests.read("listLocks", null, target, LockResponses::page, options);
    }

    private static RequestTarget listing(String prefix) {
        Objects.requireNonNull(prefix, "prefix is null");
        return RequestTarget.path("/v1/locks").with("prefix", (Object) (prefix.isEmpty() ? null : prefix));
    }

    private static Operation.Decoder<Holder> holderOf(String name) {
        return reply -> lock(name, reply).holder();
    }

    private static LockInfo lock(String name, HttpTransport.Reply reply) throws IOException {
        LockInfo lock = LockResponses.lock(JsonFields.of(reply));
        if (!lock.holder().name().equals(name)) {
            throw renamed(lock.holder().name());
        }
        return lock;
    }

    private static IOException renamed(String actual) {
        return new IOException(
                "the response is for the lock '" + OneLine.of(actual) + "': a proxy has changed the name");
    }
}
