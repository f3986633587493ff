package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CachedPrefix;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Held;
import io.balsa.client.Lease;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.UnauthenticatedException;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client and the CLI against real servers, of which only a TCP proxy's address is known. */
@Timeout(600)
final class BalancerTest {
    private static final Duration PATIENT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final Map<String, LocalNode> servers = new HashMap<>();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile List<String> backends = List.of("n1", "n2", "n3");
    private TcpProxy proxy;
    /** Accepts connections and never responds. */
    private ServerSocket blackHole;

    private String advertise = "";

    @BeforeEach
    void listen() throws IOException {
        for (String id : List.of("n1", "n2", "n3", "n4")) {
            servers.put(id, new LocalNode(directory, id));
        }
        blackHole = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
        proxy = new TcpProxy(Ports.free(), () -> {
            List<String> now = backends;
            return node(now.get(connections.getAndIncrement() % now.size())).httpPort;
        });
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
        blackHole.close();
        servers.values().forEach(LocalNode::kill);
    }

    private void start(String id, String membership) throws Exception {
        node(id).start(("--cluster-id balanced" + advertise + " " + membership).split(" "));
    }

    private LocalNode node(String id) {
        return Objects.requireNonNull(servers.get(id));
    }

    private String peer(String id) {
        return id + "=" + node(id).raft;
    }

    private void startThree(int advertisedPort) throws Exception {
        advertise = " --advertise-http http://127.0.0.1:" + advertisedPort;
        for (String id : backends) {
            start(id, "--peers " + peer("n1") + "," + peer("n2") + "," + peer("n3"));
        }
    }

    private String url() {
        return "http://127.0.0.1:" + proxy.port();
    }

    private ClientBuilder client() {
        return BalsaClient.builder().endpoints(url()).deadline(PATIENT);
    }

    /** Points the proxy at the first follower, like a port-forward. Returns both followers. */
    private List<String> forwardToFollower() throws Exception {
        try (BalsaClient client = client().build()) {
            client.get("ready");
            await(() -> client.status(url()).leader() != null);
            String leader = client.status(url()).leader();
            List<String> followers =
                    backends.stream().filter(id -> !id.equals(leader)).toList();
            backends = followers.subList(0, 1);
            return followers;
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + PATIENT.toNanos();
        while (!condition.call()) {
            assertThat(end - System.nanoTime()).as("time left").isPositive();
            Thread.sleep(50);
        }
    }

    private String balsa(int exitCode, String command) {
        StringWriter written = new StringWriter();
        PrintWriter out = new PrintWriter(written, true);
        int actual = Balsa.commandLine()
                .setOut(out)
                .setErr(out)
                .execute((command + " --timeout 2m --endpoints " + url()).split(" "));
        String text = written.toString();
        assertThat(actual).as("%s: %s", command, text).isEqualTo(exitCode);
        return text;
    }

    @Test
    @Tag("extended")
    void writesLocksAndAdminCommandsWorkThroughAPortForwardToAFollower() throws Exception {
        startThree(blackHole.getLocalPort());
        String other = forwardToFollower().get(1);
        try (BalsaClient client = client().build()) {
            writeAndLock(client, "a");
            authenticate(client);
            start("n4", "--join");
            assertThat(balsa(0, "member add --learner " + peer("n4"))).contains("learner");
            balsa(3, "member promote n4 --if-revision 99999");
            assertThat(balsa(0, "member remove n4")).doesNotContain("n4");
            assertThat(balsa(0, "leader transfer " + other)).contains(other + " is the leader");
            balsa(0, "member remove " + other);
            await(() -> !other.equals(client.status(url()).leader()));
            balsa(0, "put last 1");
            assertThat(client.cluster().members()).hasSize(2);
        }
    }

    private static void writeAndLock(BalsaClient client, String name) throws Exception {
        IntStream.range(0, 200)
                .mapToObj(i -> client.putAsync(name + i, "v".repeat(i < 3 ? 1 << 20 : 1)))
                .toList()
                .forEach(put -> assertThat(put.join().version()).isEqualTo(1));
        Held first = client.lock(name).ttl(PATIENT).acquire(PATIENT);
        CompletableFuture<Held> second = client.lock(name).ttl(PATIENT).acquireAsync(PATIENT);
        assertThatThrownBy(() -> client.lock(name).acquire(Duration.ofMillis(300)))
                .isInstanceOf(BalsaException.class);
        assertThat(second).isNotDone();
        first.close();
        try (Held next = second.get()) {
            assertThat(next.id()).isGreaterThan(first.id());
            assertThat(client.keepAlive(next.id()).isAlive()).isTrue();
        }
    }

    private void authenticate(BalsaClient anonymous) {
        anonymous.access().putRole(Role.named("app").with("app/", Right.WRITE));
        anonymous.access().putUser("app", List.of("app"));
        try (BalsaClient app = client().token(anonymous.access().newToken("app").secret())
                        .build();
                BalsaClient operator = client().token(
                                anonymous.access().enable().orElseThrow().secret())
                        .build()) {
            assertThat(operator.access().whoAmI().user()).isEqualTo("operator");
            app.put("app/k", "v");
            assertThatThrownBy(() -> app.put("other", "v")).isInstanceOf(ForbiddenException.class);
            assertThatThrownBy(() -> app.removeMember("n3", null)).isInstanceOf(ForbiddenException.class);
            assertThatThrownBy(() -> anonymous.put("app/k", "v")).isInstanceOf(UnauthenticatedException.class);
            operator.access().disable();
        }
    }

    @Test
    @Tag("slow")
    void writesThroughALoadBalancerAreAppliedExactlyOnceDespiteALeaderCrash() throws Exception {
        startThree(proxy.port());
        for (int i = 0; i < 3; i++) {
            try (BalsaClient client = client().build()) {
                writeAndLock(client, i + "/");
            }
        }
        try (BalsaClient client = client().build()) {
            LocalNode leader =
                    Objects.requireNonNull(servers.get(client.status(url()).leader()));
            var increments = IntStream.range(0, 300)
                    .mapToObj(i -> client.counter("n").addAsync(1))
                    .toList();
            increments.get(20).join();
            leader.kill();
            assertThat(increments.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
            assertThat(client.get("n").orElseThrow().valueText()).isEqualTo("300");
        }
    }

    /** One request per renewal would manage 640 a second, and lose a third of these leases. Needs an idle machine. */
    @Test
    @Tag("on-demand")
    void clientKeepsTenThousandLeasesAliveAtANetworkRoundTripTimeOf100Millis() throws Exception {
        startThree(blackHole.getLocalPort());
        forwardToFollower();
        Duration ttl = Duration.ofSeconds(15);
        try (BalsaClient client = client().build()) {
            List<Lease> leases = new ArrayList<>();
            while (leases.size() < 10_000) {
                IntStream.range(0, 50)
                        .mapToObj(i -> client.leaseAsync(ttl))
                        .toList()
                        .forEach(grant -> leases.add(grant.join()));
            }
            proxy.delay(50);
            Thread.sleep(ttl.toMillis());
            assertThat(leases.stream().filter(lease -> !lease.isAlive()).limit(3))
                    .isEmpty();
            assertThat(client.leaseInfo(leases.get(0).id()).ttl()).isEqualTo(ttl);
        }
    }

    @Test
    @Tag("slow")
    void readOnlyClientKeepsWorkingAfterAllMembersAreReplaced() throws Exception {
        backends = List.of("n1");
        start("n1", "--peers " + peer("n1"));
        String replacement = node("n2").url;
        Set<String> contacted = ConcurrentHashMap.newKeySet();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void connected(String endpoint) {
                contacted.add(endpoint);
            }
        };
        try (BalsaClient reader = client().observer(observer).build();
                CachedPrefix cache = reader.cached("app/");
                BalsaClient operator = client().endpoints(replacement).build()) {
            start("n2", "--join");
            balsa(0, "member add " + peer("n2"));
            await(() -> operator.cluster().members().stream()
                            .filter(member -> member.role().equals("voter"))
                            .count()
                    == 2);
            await(() -> contacted.contains(replacement));
            balsa(0, "member remove n1");
            Objects.requireNonNull(servers.get("n1")).close();
            assertThat(cache.await(operator.put("app/k", "v").modRevision(), PATIENT))
                    .isTrue();
            assertThat(reader.get("app/k")).isPresent();
        }
    }
}
