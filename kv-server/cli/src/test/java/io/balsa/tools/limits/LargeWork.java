package io.balsa.tools.limits;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.operation;
import static io.balsa.port.etcd.Messages.prefix;
import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.rpc.Methods;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Runs ordinary large jobs on the etcd port of three servers with default flags, each at a tenth of its size and at its full size,
 * and prints a Markdown table. A job must succeed, and the larger run may cost the servers at most twelve times the CPU time.
 *
 * <p>Arguments: the cluster's directory, its first port, a filter, and the directory that has {@code etcd} and {@code etcdctl}.
 */
public final class LargeWork {
    private static final int ETCD_PORT = Integer.getInteger("balsa.etcdPort", 0);
    private static final Duration WAIT_MAX = Duration.ofMinutes(20);

    /** A checkpoint starts at most 5 s after a change. No status field or metric shows the last durable entry. */
    private static final Duration CHECKPOINT_WAIT = Duration.ofSeconds(6);

    private static final int CPU_RATIO_MAX = 12;
    private static final int KEYS_PER_REVISION = 100;
    private static final int WATCHERS = 1_000;

    private final LocalCluster cluster;
    private final Path directory;
    private final Path programs;
    private final EtcdClient client;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    /** Prepares a job of some size, and returns the CPU time that the servers spent on the job itself. */
    private interface Job {
        Duration run(int size) throws Exception;
    }

    private interface Action {
        void run() throws Exception;
    }

    private LargeWork(Path directory, int port, Path programs) throws Exception {
        this.directory = directory;
        this.programs = programs;
        cluster = new LocalCluster(directory, port);
        client = EtcdClient.connect(cluster.port(ETCD_PORT, false));
    }

    public static void main(String[] arguments) throws Exception {
        LargeWork work = new LargeWork(Path.of(arguments[0]), Integer.parseInt(arguments[1]), Path.of(arguments[3]));
        Pattern filter = Pattern.compile(arguments[2]);
        System.out.println(
                "| job | size | server CPU at a tenth, ms | at full size, ms | ratio | elections | largest server, MiB |");
        System.out.println("|---|--:|--:|--:|--:|--:|--:|");
        try {
            work.compare(filter, "get --prefix", 500_000, work::getPrefix);
            work.compare(filter, "del --prefix", 100_000, work::deletePrefix);
            work.compare(filter, "1,000 watchers of one delete", 5_000, work::watchDelete);
            work.compare(filter, "make-mirror", 500_000, work::mirror);
            work.checkOversizedDelete();
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private void compare(Pattern filter, String name, int size, Job job) throws Exception {
        if (!filter.matcher(name).find()) {
            return;
        }
        try (Bystander bystander = new Bystander(cluster.connect(), Bystander.SATURATED_TTL, Duration.ofSeconds(1))) {
            job.run(size / 10); // Otherwise the small run would pay for the JIT compiler, and hide a poor ratio.
            long small = job.run(size / 10).toMillis();
            long term = cluster.term();
            long large = job.run(size).toMillis();
            System.out.printf(
                    "| %s | %,d | %d | %d | %.1f | %d | %d |%n",
                    name,
                    size,
                    small,
                    large,
                    (double) large / small,
                    cluster.term() - term,
                    cluster.residentMebibytes());
            assertThat(bystander.holdsLock()).as("the bystander holds its lock").isTrue();
            assertThat(large).as("CPU time of %s", name).isLessThanOrEqualTo(CPU_RATIO_MAX * small);
        }
    }

    /**
     * Checks that a watcher is cancelled and a warning is logged when a delete is too large to record its previous
     * values.
     */
    private void checkOversizedDelete() throws Exception {
        for (int i = 0; i < 40; i++) {
            client.call(Methods.PUT, put("refused/" + i, "v".repeat(1_000_000)).build());
        }
        int server = cluster.port(0, false);
        try (EtcdClient leader = EtcdClient.connect(ETCD_PORT + server);
                var watch = leader.open(Methods.WATCH)) {
            watch.send(watch("refused", 0));
            watch.next();
            long revision = client.call(Methods.DELETE_RANGE, delete("refused"))
                    .getHeader()
                    .getRevision();
            assertThat(watch.next().getCompactRevision()).isEqualTo(revision + 1);
        }
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(cluster.directory(server + 1).resolve("server.log"))
                        .content()
                        .contains("did not record the previous values", "delete less data at once"));
    }

    private static WatchRequest watch(String name, long startRevision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(bytes(name + "/"))
                        .setRangeEnd(bytes(name + "0"))
                        .setStartRevision(startRevision)
                        .setPrevKv(true))
                .build();
    }

    private static DeleteRangeRequest delete(String name) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(name + "/"))
                .setRangeEnd(bytes(name + "0"))
                .build();
    }

    private Duration getPrefix(int keys) throws Exception {
        String name = fill(keys);
        return serverCpu(
                () -> assertThat(etcdctl("get", "--prefix", name + "/")).hasSize(2 * keys));
    }

    private Duration deletePrefix(int keys) throws Exception {
        String name = fill(keys);
        // Both sizes must delete keys that are on disk. Otherwise the small delete would join the pending checkpoint of
        // the keys' creation, which starts seconds after the measurement, while the large one pays for its own.
        Thread.sleep(CHECKPOINT_WAIT.toMillis());
        return serverCpu(() -> {
            assertThat(etcdctl("del", "--prefix", name + "/")).containsExactly(Integer.toString(keys));
            for (int server = 0; server < LocalCluster.SIZE; server++) {
                try (EtcdClient member = EtcdClient.connect(ETCD_PORT + server)) {
                    assertThat(count(member, name)).isZero();
                }
            }
        });
    }

    private Duration watchDelete(int keys) throws Exception {
        String name = fill(keys);
        WatchRequest watch = watch(name, 0);
        ByteBuf body = Unpooled.wrappedBuffer(RequestShape.of("", watch).grpc().toByteArray());
        RawCall.Request request = new RawCall.Request(Methods.WATCH, true, "", body, true, true);
        int port = cluster.port(ETCD_PORT, false);
        List<RawCall> calls = IntStream.range(0, WATCHERS)
                .mapToObj(i -> new RawCall(loops, port, request))
                .toList();
        try (var parsed = client.open(Methods.WATCH)) {
            parsed.send(watch);
            parsed.next();
            calls.forEach(call -> assertThat(call.outcome.join()).isEqualTo(RawCall.OPEN));
            return serverCpu(() -> {
                client.call(Methods.DELETE_RANGE, delete(name));
                var revision = parsed.next();
                assertThat(revision.getEventsCount()).isEqualTo(keys);
                await().atMost(WAIT_MAX)
                        .until(() -> calls.stream()
                                .allMatch(call ->
                                        call.end.isDone() || call.received.get() > revision.getSerializedSize()));
                assertThat(calls.stream().filter(call -> call.end.isDone()).map(call -> call.end.join()))
                        .as("ended streams")
                        .isEmpty();
            });
        } finally {
            calls.forEach(RawCall::close);
        }
    }

    /** The destination is etcd without fsync, because make-mirror writes one key at a time. */
    private Duration mirror(int keys) throws Exception {
        String name = fill(keys);
        int port = ETCD_PORT + 1_000;
        String url = "http://127.0.0.1:" + port;
        List<Process> processes = new ArrayList<>();
        processes.add(builder(
                        "etcd",
                        "--unsafe-no-fsync",
                        "--log-level=error",
                        "--data-dir=" + directory.resolve(name),
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=http://127.0.0.1:" + (port + 1))
                .start());
        try {
            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .until(() -> cluster.request(port, "GET", "/health", "").contains("true"));
            try (EtcdClient destination = EtcdClient.connect(port)) {
                Process mirror = etcdctlBuilder("make-mirror", "--prefix", name + "/", url)
                        .start();
                processes.add(mirror);
                Duration cpu = serverCpu(() -> await().atMost(WAIT_MAX)
                        .until(() -> !mirror.isAlive()
                                || destination.call(Methods.STATUS).getHeader().getRevision() > keys));
                assertThat(count(destination, name)).isEqualTo(keys);
                return cpu;
            }
        } finally {
            processes.forEach(process -> process.destroyForcibly().onExit().join());
        }
    }

    private static long count(EtcdClient server, String name) {
        return server.call(Methods.RANGE, prefix(name).setCountOnly(true).build())
                .getCount();
    }

    /** Writes keys of 100 bytes into a new directory, and returns its name. */
    private String fill(int keys) {
        String name = "large-" + client.call(Methods.STATUS).getHeader().getRevision();
        IntStream.range(0, keys / KEYS_PER_REVISION).parallel().forEach(batch -> {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < KEYS_PER_REVISION; i++) {
                txn.addSuccess(
                        operation(put(name + "/" + (1_000_000 + batch * KEYS_PER_REVISION + i), "v".repeat(100))));
            }
            client.call(Methods.TXN, txn.build());
        });
        return name;
    }

    /** Runs etcdctl and returns its output. Its default timeout of 5 s would test the speed of the machine. */
    private List<String> etcdctl(String... arguments) throws IOException, InterruptedException {
        Path output = directory.resolve("etcdctl.out");
        assertThat(etcdctlBuilder(arguments)
                        .redirectOutput(output.toFile())
                        .start()
                        .waitFor())
                .as("the exit code of etcdctl")
                .isZero();
        return Files.readAllLines(output, StandardCharsets.UTF_8);
    }

    private ProcessBuilder etcdctlBuilder(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = builder("etcdctl", arguments);
        builder.command().add("--command-timeout=" + WAIT_MAX.toSeconds() + "s");
        builder.command().add("--endpoints=127.0.0.1:" + cluster.port(ETCD_PORT, true));
        return builder;
    }

    private ProcessBuilder builder(String program, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(programs.resolve(program).toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
        return builder;
    }

    private Duration serverCpu(Action action) throws Exception {
        Duration before = cluster.cpuTime();
        action.run();
        return cluster.cpuTime().minus(before);
    }
}
