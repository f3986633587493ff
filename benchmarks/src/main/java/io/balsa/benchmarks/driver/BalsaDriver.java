package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.ClientBuilder;
import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.Txn;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Drives Balsa through the asynchronous calls of one Java client, with callbacks on one thread. */
final class BalsaDriver implements Driver, Reader {
    private static final CallOption LEASE = CallOption.consistency(Consistency.LEASE);
    private static final CallOption STALE = CallOption.consistency(Consistency.STALE);
    private static final Key HOT = Key.of(Keys.HOT);

    private final BalsaClient client;
    private final Values values;
    private final AtomicLong hotRevision = new AtomicLong();

    /** Creates the client. Callbacks only start the next operation and never block, so they need no thread pool. */
    BalsaDriver(ClientBuilder routed, Duration deadline, Values values) {
        this.client = routed.deadline(deadline).callbackExecutor(Runnable::run).build();
        this.values = values;
    }

    @Override
    public boolean supports(Kind kind) {
        return !kind.isKubernetes();
    }

    @Override
    public void start(int clientNumber, Kind kind, long key, Completion completion) {
        switch (kind) {
            case PUT -> Outcomes.report(client.putAsync(key(key), values.next()), completion);
            case GET -> Outcomes.report(client.getAsync(key(key)), completion);
            case LEASE_GET -> Outcomes.report(client.getAsync(key(key), LEASE), completion);
            case STALE_GET -> Outcomes.report(client.getAsync(key(key), STALE), completion);
            case UPDATE, LIST, LISTING -> completion.failed("not supported");
            case RANGE ->
                Outcomes.report(
                        client.listPageAsync(
                                ListQuery.range(key(key), Key.of(Keys.END)).withPageSize(Keys.PAGE)),
                        completion);
            case CAS -> compareAndSet(completion);
            case TXN -> transact(key(key), key(Keys.neighbour(key)), completion);
        }
    }

    @Override
    public void call(int clientNumber, Kind kind, long key, Completion completion) {
        if (kind != Kind.PUT && kind != Kind.LISTING) {
            start(clientNumber, kind, key, completion);
            return;
        }
        try {
            if (kind == Kind.PUT) {
                client.put(key(key), values.next());
            } else {
                var _ = client.list(ListQuery.prefix(Keys.PREFIX)).toList();
            }
            completion.done();
        } catch (BalsaException failure) {
            completion.failed(Outcomes.reason(failure));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The completion reports the outcome.
    private void compareAndSet(Completion completion) {
        long known = hotRevision.get();
        CompletableFuture<PutResult> call =
                known == 0 ? client.putAsync(HOT, values.next()) : client.compareAndSetAsync(HOT, values.next(), known);
        call.whenComplete((answer, failure) -> {
            if (failure == null) {
                hotRevision.accumulateAndGet(answer.modRevision(), Math::max);
                completion.done();
            } else if (cause(failure) instanceof PreconditionFailedException lost) {
                hotRevision.accumulateAndGet(lost.modRevision(), Math::max);
                completion.conflict();
            } else {
                completion.failed(Outcomes.reason(failure));
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The completion reports the outcome.
    private void transact(Key first, Key second, Completion completion) {
        Txn txn = Txn.when(Txn.present(first)).then(Txn.put(first, values.next()), Txn.put(second, values.next()));
        client.commitAsync(txn).whenComplete((answer, failure) -> {
            if (failure != null) {
                completion.failed(Outcomes.reason(failure));
            } else if (answer.succeeded()) {
                completion.done();
            } else {
                completion.conflict();
            }
        });
    }

    @Override
    public CompletableFuture<String> read(long key) {
        return client.getAsync(key(key))
                .thenApply(found -> found.map(KeyValue::valueText).orElse(""));
    }

    private static @Nullable Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    private static Key key(long key) {
        return Key.of(Keys.text(key));
    }

    @Override
    public void close() {
        client.close();
    }
}
