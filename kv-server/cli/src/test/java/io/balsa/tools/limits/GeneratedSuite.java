package io.balsa.tools.limits;

import com.google.protobuf.ByteString;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the {@link GeneratedCase}s and prints a Markdown table. With the clients still connected, each server's live heap must be
 * explained by its accounts, and both ports must serve others. After they have left, every account must return to zero.
 *
 * <p>Arguments: the cluster's directory, its first port, a filter, and the situation: {@code direct}, {@code proxy} or {@code full}.
 */
public final class GeneratedSuite {
    private static final int ETCD_PORT = Integer.getInteger("balsa.etcdPort", 0);
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    /** A full queue has 256 changes of up to two hashes each, and a slow processor needs a second per hash. */
    private static final Duration PASSWORD_QUEUE_WAIT_MAX = Duration.ofSeconds(512);

    /** The memory that the server's limits assume per connection or call. */
    private static final int ITEM_BYTES = 8 << 10;

    /**
     * The allowance for memory not charged to clients: the log cache, entries being replicated and uncollected garbage.
     */
    private static final long SLACK_BYTES = 48 << 20;

    private final LocalCluster cluster;
    private final Path directory;
    private final String situation;
    private final String token;
    private final BalsaClient client;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<ServerMemory> servers = new ArrayList<>();
    private final List<Long> idleBytes = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private int passed;

    private GeneratedSuite(Path directory, int port, String situation) throws Exception {
        this.directory = directory;
        this.situation = situation;
        try (BalsaClient anonymous = new LocalCluster(directory, port).connect()) {
            token = anonymous.access().enable().orElseThrow().secret();
        }
        cluster = new LocalCluster(directory, port, token);
        client = cluster.connect();
        for (int server = 1; server <= LocalCluster.SIZE; server++) {
            servers.add(new ServerMemory(cluster, server, token));
            idleBytes.add(servers.get(server - 1).liveBytes());
        }
    }

    public static void main(String[] arguments) throws Exception {
        GeneratedSuite suite = new GeneratedSuite(Path.of(arguments[0]), Integer.parseInt(arguments[1]), arguments[3]);
        try {
            suite.run(Pattern.compile(arguments[2]));
        } catch (Exception aborted) {
            aborted.printStackTrace();
            suite.failures.add("aborted: " + aborted);
        }
        suite.failures.forEach(failure -> System.out.println("FAILED: " + failure));
        System.out.println("limits: " + suite.passed + " passed, " + suite.failures.size() + " failed");
        System.exit(suite.failures.isEmpty() && suite.passed > 0 ? 0 : 1);
    }

    private void run(Pattern filter) throws Exception {
        client.put("served", "s".repeat(100_000));
        writeKeys(2, 1 << 20);
        if (situation.equals("full")) {
            fillQuota();
        }
        System.out.println(
                "| case | served | rejected | elections | bystander's longest wait, ms | live heap, MiB | allowed, MiB | seconds |");
        System.out.println("|---|--:|--:|--:|--:|--:|--:|--:|");
        for (GeneratedCase generated : GeneratedCase.all()) {
            if (filter.matcher(generated.toString()).find()) {
                run(generated);
            }
        }
        String name = "10,000 watches during full collections";
        if (filter.matcher(name).find()) {
            watchDuringCollections(name);
        }
    }

    private void fillQuota() throws Exception {
        String value = "f".repeat(1 << 20);
        int port = cluster.leaderPort();
        await(
                "a full quota",
                () -> cluster.request(port, "PUT", "/v1/kv/fill/" + UUID.randomUUID(), value)
                        .contains("\"status\":507"));
    }

    /** Writes the key that the requests name, and another in their ranges. A full store rejects them. */
    private void writeKeys(int count, int valueBytes) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            cluster.request(
                    cluster.leaderPort(),
                    "PUT",
                    "/v1/kv/" + RequestShape.KEY + (i == 1 ? "2" : ""),
                    "v".repeat(valueBytes));
        }
    }

    private void run(GeneratedCase generated) throws Exception {
        List<ByteBuf> rare = bodies(generated.rareShapes(), generated.isGrpc());
        List<ByteBuf> repeated = bodies(generated.repeatedShapes(), generated.isGrpc());
        GeneratedCase.Arrival arrival = generated.arrival();
        boolean stalled = arrival == GeneratedCase.Arrival.STALLED;
        writeKeys(2, 1 << 20);
        measure(generated.toString(), generated.atFollower(), (port, calls) -> {
            for (int i = 0; i < Math.max(arrival.clients, rare.size() + repeated.size()); i++) {
                boolean complete = !stalled || i < rare.size() || i / repeated.size() % 3 != 2;
                RawCall call = new RawCall(
                        loops,
                        port,
                        new RawCall.Request(
                                generated.method(),
                                generated.isGrpc(),
                                generated.authenticated() ? token : "",
                                i < rare.size() ? rare.get(i) : repeated.get(i % repeated.size()),
                                complete,
                                !stalled));
                calls.add(call);
                if (arrival == GeneratedCase.Arrival.ONE_AT_A_TIME) {
                    settle(List.of(call), generated.method());
                    if (!call.outcome.isDone()) {
                        awaitEarlierWrites();
                    }
                }
            }
            if (stalled) {
                awaitAll(calls, call -> call.written, Duration.ofSeconds(2)); // The server need not read them.
            } else {
                settle(calls, generated.method());
            }
            if (generated.method().kind().streamsResponses()) {
                writeKeys(20, 20_000);
            }
        });
        rare.forEach(ByteBuf::release);
        repeated.forEach(ByteBuf::release);
    }

    private static List<ByteBuf> bodies(List<RequestShape> shapes, boolean isGrpc) {
        return shapes.stream()
                .map(shape -> direct(isGrpc ? shape.grpc() : shape.json()))
                .toList();
    }

    private static ByteBuf direct(ByteString bytes) {
        return Unpooled.directBuffer(bytes.size()).writeBytes(bytes.asReadOnlyByteBuffer());
    }

    /** Waits for the outcomes. A long-lived call may have none, for example if it waits for a lock. */
    private static void settle(List<RawCall> calls, Method<?, ?> method) throws Exception {
        boolean mayWait = method.kind().isLongLived();
        boolean hashes = method.equals(Methods.USER_ADD) || method.equals(Methods.USER_CHANGE_PASSWORD);
        if (!awaitAll(
                calls, call -> mayWait ? call.written : call.outcome, hashes ? PASSWORD_QUEUE_WAIT_MAX : WAIT_MAX)) {
            throw new TimeoutException("calls of " + method.name() + " got no response");
        }
        awaitAll(calls, call -> call.outcome, Duration.ofMillis(8 + 2L * calls.size()));
    }

    /**
     * A call that waits for a lock does not show when the server has stored it. Writes are applied in order, so two
     * small ones wait for its lease and for its key. A full store rejects them, and has nothing to wait for.
     */
    private void awaitEarlierWrites() throws IOException, InterruptedException {
        int port = cluster.leaderPort();
        for (int i = 0; i < 2; i++) {
            cluster.request(port, "PUT", "/v1/kv/barrier", "");
        }
    }

    private static boolean awaitAll(
            List<RawCall> calls, Function<RawCall, CompletableFuture<?>> step, Duration timeout) {
        return CompletableFuture.allOf(calls.stream().map(step).toArray(CompletableFuture[]::new))
                .thenApply(done -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** A full collection pauses a server, and may cause an election. No watch may end or miss the next change. */
    private void watchDuringCollections(String name) throws Exception {
        WatchRequest watch = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(RequestShape.KEY)))
                .build();
        ByteString one = RequestShape.of("", watch).grpc();
        ByteBuf body = direct(RequestShape.repeat(one, 2 * one.size()));
        measure(name, false, (port, calls) -> {
            ServerMemory leader = servers.get(cluster.port(0, false));
            for (int i = 0; i < 5_000; i++) {
                calls.add(new RawCall(loops, port, new RawCall.Request(Methods.WATCH, true, token, body, true, true)));
                if (i % 500 == 499) {
                    awaitAll(calls, call -> call.outcome, WAIT_MAX);
                }
            }
            await("all watches", () -> Objects.equals(leader.gauges().get("balsa_watches"), 10_000L));
            for (int i = 0; i < 3; i++) {
                leader.liveBytes();
                client.put(RequestShape.KEY, "v".repeat(1_000), CallOption.exactlyOnce());
            }
            await(
                    "all events",
                    () -> calls.stream().allMatch(call -> call.received.get() > 6_000 && !call.end.isDone()));
        });
    }

    /** Opens calls on a port, and leaves them open. */
    private interface Load {
        void apply(int port, List<RawCall> calls) throws Exception;
    }

    private void measure(String name, boolean atFollower, Load load) throws Exception {
        long startNanos = System.nanoTime();
        long term = cluster.term();
        int target = cluster.port(0, atFollower);
        List<String> violations = new ArrayList<>();
        List<RawCall> calls = new ArrayList<>();
        List<String> outcomes;
        long live;
        long allowed;
        long waitMillis;
        try (Bystander bystander = new Bystander(cluster.connect(), Bystander.SATURATED_TTL, Duration.ofMillis(10));
                Proxy proxy = situation.equals("proxy") ? new Proxy(directory, ETCD_PORT + target) : null) {
            load.apply(proxy == null ? ETCD_PORT + target : proxy.port, calls);
            long chargedBefore = chargedBytes(target);
            live = servers.get(target).liveBytes();
            allowed = idleBytes.get(target) + SLACK_BYTES + Math.max(chargedBefore, chargedBytes(target));
            if (live > allowed) {
                violations.add("no account explains " + ((live - allowed) >> 20) + " MiB of live heap");
            }
            awaitService(target);
            outcomes = calls.stream()
                    .map(call -> call.outcome.getNow(RawCall.OPEN))
                    .toList();
            calls.forEach(RawCall::close);
            waitMillis = bystander.takeLongestGapMillis();
            if (!bystander.holdsLock()) {
                violations.add("the bystander lost its lock: " + bystander.lossReason());
            }
        }
        for (ServerMemory server : servers) {
            if (!becomesTrue(() -> server.openAccounts().isEmpty())) {
                violations.add("accounts are left open: " + server.openAccounts());
            }
        }
        outcomes.stream()
                .filter(outcome -> outcome.contains("internal error") || outcome.contains("unexpected outcome"))
                .findFirst()
                .ifPresent(violations::add);
        long served = outcomes.stream()
                .filter(outcome -> outcome.equals(RawCall.OK) || outcome.equals(RawCall.OPEN))
                .count();
        System.out.printf(
                "| %s | %d | %d | %d | %d | %d | %d | %.0f |%n",
                name,
                served,
                calls.size() - served,
                cluster.term() - term,
                waitMillis,
                live >> 20,
                allowed >> 20,
                (System.nanoTime() - startNanos) / 1e9);
        if (violations.isEmpty()) {
            passed++;
        } else {
            failures.add(name + ": " + violations);
            System.out.println("FAILED: " + violations);
        }
    }

    /** Unsent responses are outside the heap, apart from the objects of their calls. */
    private long chargedBytes(int server) throws IOException, InterruptedException {
        Map<String, Long> gauges = servers.get(server).gauges();
        return Stream.of("balsa_http_in_flight_bytes", "balsa_http_results_bytes")
                        .mapToLong(name -> gauges.getOrDefault(name, 0L))
                        .sum()
                + ITEM_BYTES
                        * Stream.of("balsa_http_connections", "balsa_etcd_calls")
                                .mapToLong(name -> gauges.getOrDefault(name, 0L))
                                .sum()
                + ITEM_BYTES / 4 * gauges.getOrDefault("balsa_watches", 0L);
    }

    /** Both ports must serve another client's large request and response, at the latest when the stalled clients are dropped. */
    private void awaitService(int server) throws Exception {
        String key = Base64.getEncoder().encodeToString("served".getBytes(StandardCharsets.UTF_8));
        String padding = " ".repeat(100_000);
        await(
                "the native port",
                () -> cluster.request(
                                cluster.nativePort(server),
                                "POST",
                                "/v1/batch",
                                "{\"operations\":[{\"op\":\"get\",\"key\":\"served\"}]}" + padding)
                        .contains("\"value\""));
        await(
                "the etcd port",
                () -> cluster.request(
                                ETCD_PORT + server, "POST", "/v3/kv/range", "{\"key\":\"" + key + "\"" + padding + "}")
                        .contains("\"value\""));
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        if (!becomesTrue(condition)) {
            throw new TimeoutException("timed out waiting for " + what);
        }
    }

    private static boolean becomesTrue(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        return true;
    }
}
