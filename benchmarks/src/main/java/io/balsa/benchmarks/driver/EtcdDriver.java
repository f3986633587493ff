package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Drives etcd through jetcd's asynchronous API, with one client and one HTTP/2 connection per endpoint. */
final class EtcdDriver implements Driver, Reader {
    private static final GetOption LINEARIZABLE = GetOption.DEFAULT;
    private static final GetOption STALE =
            GetOption.builder().withSerializable(true).build();
    private static final GetOption PAGE = GetOption.builder()
            .withRange(sequence(Keys.END))
            .withLimit(Keys.PAGE)
            .build();
    private static final GetOption ALL = GetOption.builder().isPrefix(true).build();
    private static final ByteSequence HOT = sequence(Keys.HOT);

    private final Client client;
    private final KV kv;
    private final Values values;
    private final AtomicLong hotRevision = new AtomicLong();

    /**
     * Creates the client, which connects on first use.
     *
     * @param endpoints URLs such as {@code http://127.0.0.1:2379}, used round-robin
     */
    EtcdDriver(List<String> endpoints, Values values) {
        this.client = Client.builder()
                .endpoints(endpoints.toArray(String[]::new))
                .loadBalancerPolicy("round_robin")
                .maxInboundMessageSize(Integer.MAX_VALUE) // A listing is one message.
                .build();
        this.kv = client.getKVClient();
        this.values = values;
    }

    @Override
    public boolean supports(Kind kind) {
        return kind != Kind.LEASE_GET && !kind.isKubernetes();
    }

    @Override
    public void start(int clientNumber, Kind kind, long key, Completion completion) {
        switch (kind) {
            case PUT -> Outcomes.report(kv.put(key(key), value()), completion);
            case GET -> Outcomes.report(kv.get(key(key), LINEARIZABLE), completion);
            case LEASE_GET, UPDATE, LIST -> completion.failed("not supported");
            case STALE_GET -> Outcomes.report(kv.get(key(key), STALE), completion);
            case RANGE -> Outcomes.report(kv.get(key(key), PAGE), completion);
            case LISTING -> Outcomes.report(kv.get(sequence(Keys.PREFIX), ALL), completion);
            case CAS -> compareAndSet(completion);
            case TXN -> transact(key(key), key(Keys.neighbour(key)), completion);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The completion reports the outcome.
    private void compareAndSet(Completion completion) {
        kv.txn()
                .If(new Cmp(HOT, Cmp.Op.EQUAL, CmpTarget.modRevision(hotRevision.get())))
                .Then(Op.put(HOT, value(), PutOption.DEFAULT))
                .Else(Op.get(HOT, GetOption.DEFAULT))
                .commit()
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        completion.failed(Outcomes.reason(failure));
                    } else if (answer.isSucceeded()) {
                        hotRevision.accumulateAndGet(answer.getHeader().getRevision(), Math::max);
                        completion.done();
                    } else {
                        hotRevision.accumulateAndGet(modRevision(answer), Math::max);
                        completion.conflict();
                    }
                });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The completion reports the outcome.
    private void transact(ByteSequence first, ByteSequence second, Completion completion) {
        kv.txn()
                .If(new Cmp(first, Cmp.Op.GREATER, CmpTarget.createRevision(0)))
                .Then(Op.put(first, value(), PutOption.DEFAULT), Op.put(second, value(), PutOption.DEFAULT))
                .commit()
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        completion.failed(Outcomes.reason(failure));
                    } else if (answer.isSucceeded()) {
                        completion.done();
                    } else {
                        completion.conflict();
                    }
                });
    }

    private static long modRevision(TxnResponse answer) {
        GetResponse read = answer.getGetResponses().getFirst();
        return read.getKvs().isEmpty() ? 0 : read.getKvs().getFirst().getModRevision();
    }

    @Override
    public CompletableFuture<String> read(long key) {
        return kv.get(key(key), LINEARIZABLE)
                .thenApply(answer -> answer.getKvs().isEmpty()
                        ? ""
                        : answer.getKvs().getFirst().getValue().toString(StandardCharsets.US_ASCII));
    }

    private static ByteSequence key(long key) {
        byte[] bytes = new byte[Keys.PREFIX.length() + Keys.DIGITS];
        Keys.write(key, bytes, 0);
        return ByteSequence.from(bytes);
    }

    private ByteSequence value() {
        return ByteSequence.from(values.next());
    }

    private static ByteSequence sequence(String ascii) {
        return ByteSequence.from(ascii, StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
        client.close();
    }
}
