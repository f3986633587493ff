package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.ClientInternals;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.Txn;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.linearizability.History;
import io.balsa.linearizability.LinearizabilityChecker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Concurrent key calls and transactions on a few keys, whose history must be linearizable, updates with a function, and writes with a lease. */
final class KeyWorkload implements Workload {
    /** Outlasts an election, which takes real time. */
    private static final CallOption PATIENT = CallOption.deadline(Duration.ofSeconds(40));

    private final World world;
    private final History history;
    private final AtomicInteger operations = new AtomicInteger();
    private final Map<String, Long> lastSeen = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> appended = new ConcurrentHashMap<>();
    private final Set<String> neverAppended = ConcurrentHashMap.newKeySet();

    /** A key that belongs to one cluster. */
    private record Register(BalsaClient client, String cluster, String key, CallOption deadline) {
        /** Exempt, by "Another cluster" in the client's guide: a call may continue in a restored cluster. */
        boolean isCurrent() {
            return ClientInternals.clusterUuid(client).equals(cluster);
        }
    }

    KeyWorkload(World world) {
        this.world = world;
        this.history = History.withKeyRevisionsOnly(world.time::millis);
    }

    @Override
    public void step(BalsaClient client, Random random) {
        switch (random.nextInt(8)) {
            case 0 -> createAndDelete(client, random);
            case 1 -> appendToList(client);
            default -> callRegisters(client, random);
        }
    }

    private void callRegisters(BalsaClient client, Random random) {
        String cluster = ClientInternals.clusterUuid(client);
        long begin = world.time.millis();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            Register register = new Register(
                    client,
                    cluster,
                    world.prefix + cluster + "/" + world.round / 2 + "/" + random.nextInt(3),
                    deadline(begin));
            calls.add(random.nextInt(3) == 0 ? read(register) : write(register, random.nextInt(3)));
        }
        try {
            CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).join();
        } catch (CompletionException failed) {
            world.check(!mustSucceed(begin), Property.FAILOVER_FAILS_NO_CALL, failed);
            throw failed.getCause() instanceof BalsaException known ? known : failed;
        }
    }

    private boolean mustSucceed(long beginMillis) {
        return world.network.hasSessions && beginMillis > world.onlyFailoversSinceMillis;
    }

    private CallOption deadline(long beginMillis) {
        return mustSucceed(beginMillis) ? PATIENT : CallOption.deadline(Duration.ofSeconds(5));
    }

    /** Adds a unique element with a function. The result must have every acknowledged one once, and none that has failed. */
    private void appendToList(BalsaClient client) {
        String cluster = ClientInternals.clusterUuid(client);
        long begin = world.time.millis();
        Register list = new Register(client, cluster, world.prefix + cluster + "/list", deadline(begin));
        Set<String> acknowledged = appended.computeIfAbsent(list.key(), _ -> ConcurrentHashMap.newKeySet());
        Set<String> earlier = Set.copyOf(acknowledged);
        String element = String.valueOf(operations.incrementAndGet());
        String written;
        try {
            written = client.update(list.key(), old -> old.orElse("") + element + " ", list.deadline())
                    .valueText();
        } catch (BalsaException failure) {
            if (failure instanceof NotAppliedException) {
                neverAppended.add(element);
            }
            world.check(!mustSucceed(begin), Property.FAILOVER_FAILS_NO_CALL, failure);
            throw failure;
        }
        if (list.isCurrent()) {
            acknowledged.add(element);
            List<String> elements = List.of(written.split(" "));
            boolean isRight = Set.copyOf(elements).size() == elements.size()
                    && elements.containsAll(earlier)
                    && Collections.disjoint(elements, neverAppended);
            world.check(isRight, Property.TRUE_OUTCOMES, List.of(elements, earlier, neverAppended));
        }
    }

    private CompletableFuture<?> read(Register register) {
        Key key = Key.of(register.key());
        int id = history.invoke(operations.incrementAndGet(), new Query.Get(key));
        return register.client().getAsync(register.key(), register.deadline()).whenComplete((found, failure) -> {
            if (failure != null || !register.isCurrent()) {
                history.fail(id);
                return;
            }
            long revision = found.map(seen -> seen.modRevision()).orElse(0L);
            lastSeen.put(register.key(), revision);
            history.ok(
                    id,
                    new QueryResult.One(
                            revision,
                            found.map(seen -> new io.balsa.kv.KeyValue(
                                            key, seen.value(), seen.version(), seen.createRevision(), revision))
                                    .orElse(null)));
        });
    }

    private CompletableFuture<?> write(Register register, int kind) {
        BalsaClient client = register.client();
        String key = register.key();
        int number = operations.incrementAndGet();
        String value = String.valueOf(number);
        long expected = lastSeen.getOrDefault(key, 0L);
        Precondition condition = kind < 2
                ? Precondition.NONE
                : expected == 0 ? Precondition.ABSENT : new Precondition.ModRevision(expected);
        int id = history.invoke(
                number, new Command.Put(Key.of(key), StandardCharsets.UTF_8.encode(value), condition, false));
        CompletableFuture<PutResult> call = switch (kind) {
            case 0 -> client.putAsync(key, value, register.deadline());
            case 1 ->
                client.commitAsync(Txn.when().then(Txn.put(key, value)), register.deadline())
                        .thenApply(result -> result.put(0));
            default ->
                expected == 0
                        ? client.createAsync(key, value, register.deadline())
                        : client.compareAndSetAsync(key, value, expected, register.deadline());
        };
        return call.whenComplete((put, failure) -> record(
                        id, register, put, failure instanceof CompletionException ? failure.getCause() : failure))
                .exceptionallyCompose(failure -> failure.getCause() instanceof PreconditionFailedException
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    private void record(int id, Register register, PutResult put, @Nullable Throwable failure) {
        if (!register.isCurrent() || failure instanceof UnknownOutcomeException) {
            history.info(id);
        } else if (failure instanceof PreconditionFailedException conflict) {
            history.ok(id, new Outcome.PreconditionFailed(conflict.modRevision(), conflict.modRevision()));
        } else if (failure != null) {
            history.fail(id);
        } else {
            lastSeen.put(register.key(), put.modRevision());
            history.ok(id, new Outcome.Written(put.modRevision(), put.version(), put.createRevision(), null));
        }
    }

    /** Uses a key that no other call touches, so each result is known in advance. */
    private void createAndDelete(BalsaClient client, Random random) {
        String key = world.prefix + "private/" + operations.incrementAndGet() + "/";
        try (Lease lease = client.lease(World.TTL)) {
            long version = client.put(key, "", CallOption.lease(lease)).version();
            client.append(key, "", CallOption.lease(lease));
            long count = client.counter(key + "count").add(1);
            boolean existed = client.delete(key + "count");
            long deleted = random.nextBoolean() ? client.deletePrefix(key) : client.endLease(lease.id());
            boolean isRight = version == 1 && count == 1 && existed && deleted == 2;
            world.check(
                    isRight || !lease.isAlive(),
                    Property.TRUE_OUTCOMES,
                    List.of(key, version, count, existed, deleted));
        }
    }

    @Override
    public void check(BalsaClient operator) {
        LinearizabilityChecker.Verdict verdict = LinearizabilityChecker.check(history);
        world.check(verdict instanceof LinearizabilityChecker.Verdict.Linearizable, Property.TRUE_OUTCOMES, verdict);
    }
}
