package io.balsa.tools.compatibility.clients;

import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.testkit.ServerProcess;
import io.balsa.tools.compatibility.clients.Condition.Age;
import io.balsa.tools.compatibility.clients.Condition.Environment;
import io.balsa.tools.compatibility.clients.Condition.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** Runs one client under one condition, and checks the outcomes that it reports against the store. */
final class Trial {
    static final String APPLIED_TWICE = "applied twice";

    private static final Duration PATIENT = Duration.ofMinutes(1);

    /** Longer than a client trusts what it knows about the server's sessions. */
    private static final Duration IDLE = Duration.ofSeconds(62);

    private static final int REQUESTS_PER_CALL_MAX = 3;

    /** Each attempt gets half of the remaining time. */
    private static final int REQUESTS_UNTIL_DEADLINE_MAX = 8;

    /** Status queries and member discovery, whose number must not depend on the number of calls. */
    private static final int OTHER_REQUESTS_MAX = 40;

    /**
     * What a client did.
     *
     * @param failures the exception of each call that failed
     * @param faults what no client may do, whether or not its calls succeed
     */
    record Result(List<Throwable> failures, Set<String> faults, int requests) {
        boolean isSuccess() {
            return failures.isEmpty() && faults.isEmpty();
        }

        String summary() {
            List<String> findings = new ArrayList<>(faults);
            if (!failures.isEmpty()) {
                findings.add(0, failures.size() + " failed");
            }
            return (isSuccess() ? "ok" : String.join(", ", findings)) + " (" + requests + ")";
        }
    }

    private final String prefix = UUID.randomUUID().toString().replace("-", "");
    private final String token = "balsa_" + prefix + "0".repeat(11);
    private final Condition condition;
    private final ComparisonServers servers;
    private final ServerProcess server;
    private final Gateway gateway;
    private final ComparedClient client;
    private final long preparedNanos;

    /** Creates the client, which starts to age. */
    Trial(Condition condition, ClientBuild build, ComparisonServers servers)
            throws IOException, ReflectiveOperationException {
        this.condition = condition;
        this.servers = servers;
        server = condition.environment() == Environment.FOLLOWER
                ? servers.follower()
                : condition.age() == Age.FIRST ? servers.leader() : servers.single;
        gateway = new Gateway(condition, server.http().getPort());
        boolean isNew = condition.age() == Age.NEW || condition.age() == Age.FIRST;
        if (isNew) {
            gateway.degrade();
        }
        // Member discovery would keep an idle client up to date.
        client = build.connect(gateway.url(), token, condition.age() != Age.IDLE);
        if (!isNew) {
            client.put("warm", new byte[1], PATIENT).join();
        }
        preparedNanos = System.nanoTime();
    }

    /** Runs the program, and closes the client. */
    Result run() throws IOException, InterruptedException, TimeoutException {
        if (condition.age() == Age.IDLE) {
            TimeUnit.NANOSECONDS.sleep(preparedNanos + IDLE.toNanos() - System.nanoTime());
        }
        try (gateway;
                client) {
            Map<Integer, Throwable> failures = runProgram();
            int keyRequests = gateway.keyRequests.get();
            int otherRequests = gateway.otherRequests.get();
            gateway.drain();
            Set<String> faults = condition.program().isRead() ? new TreeSet<>() : checkWrites(failures);
            int perCall = condition.mayTimeOut() ? REQUESTS_UNTIL_DEADLINE_MAX : REQUESTS_PER_CALL_MAX;
            if (keyRequests > perCall * condition.program().calls || otherRequests > OTHER_REQUESTS_MAX) {
                faults.add("too many requests");
            }
            if (servers.hasLeaked(token)) {
                faults.add("token leaked");
            }
            return new Result(List.copyOf(failures.values()), faults, keyRequests + otherRequests);
        }
    }

    /** Returns the failures by the number of their call. */
    private Map<Integer, Throwable> runProgram() throws InterruptedException, TimeoutException {
        boolean hasSlowDisk = condition.environment() == Environment.FLUSH_60;
        if (hasSlowDisk) {
            server.disk().delay(condition.percentOfDeadline(60));
        }
        gateway.degrade();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < condition.program().calls; i++) {
            calls.add(call(prefix + i));
        }
        gateway.resume();
        Map<Integer, Throwable> failures = new TreeMap<>();
        for (int i = 0; i < calls.size(); i++) {
            try {
                calls.get(i).get(condition.deadline().plus(PATIENT).toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException failed) {
                failures.put(i, Objects.requireNonNull(failed.getCause()));
            }
        }
        if (hasSlowDisk) {
            server.disk().heal();
        }
        return failures;
    }

    private CompletableFuture<?> call(String key) {
        Duration deadline = condition.deadline();
        return switch (condition.program()) {
            case GET, GETS -> client.get(ComparisonServers.SMALL_KEY, deadline);
            case LARGE_GET -> client.get(ComparisonServers.LARGE_KEY, deadline);
            case PUT, SEQUENCE, PUTS, BURST -> client.put(key, new byte[1], deadline);
            case LARGE_PUT -> client.put(key, new byte[ComparisonServers.LARGE_BYTES], deadline);
            case INCREMENT -> client.increment(key, deadline);
        };
    }

    private Set<String> checkWrites(Map<Integer, Throwable> failures) {
        Map<Key, KeyValue> stored = new HashMap<>();
        try (BalsaClient observer = ComparisonServers.observer(server)) {
            observer.put("barrier", ""); // Commits after every write that is still in the log.
            observer.list(ListQuery.prefix(prefix)).forEach(item -> stored.put(item.key(), item));
        }
        Set<String> faults = new TreeSet<>();
        List<Long> revisions = new ArrayList<>();
        for (int i = 0; i < condition.program().calls; i++) {
            KeyValue item = stored.get(Key.of(prefix + i));
            Throwable failure = failures.get(i);
            if (item == null && failure == null) {
                faults.add("lost");
            } else if (item != null && item.version() > 1) {
                faults.add(APPLIED_TWICE);
            } else if (item != null && failure != null && client.isNotApplied(failure)) {
                faults.add("false not_applied");
            }
            revisions.add(item == null ? 0 : item.modRevision());
        }
        if (condition.program() == Program.SEQUENCE && isMostlyDescending(revisions)) {
            faults.add("reversed");
        }
        return faults;
    }

    /** Requests on different connections may overtake each other, so a few steps back are normal. */
    private static boolean isMostlyDescending(List<Long> revisions) {
        long stepsBack = IntStream.range(1, revisions.size())
                .filter(i -> revisions.get(i) < revisions.get(i - 1))
                .count();
        return stepsBack > revisions.size() / 2;
    }
}
