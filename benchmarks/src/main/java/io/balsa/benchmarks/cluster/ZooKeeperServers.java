package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/** Runs ZooKeeper from Maven Central's jars, by default with the heap size of its own start script. */
public final class ZooKeeperServers implements ServerKind {
    /** The start of a system's name, which ends with its {@code flushDelay} in milliseconds. */
    public static final String WITH_FLUSH_DELAY = "zookeeper-delay-";

    private static final int SESSION_TIMEOUT_MILLIS = 10_000;
    private static final int QUERY_TIMEOUT_MILLIS = 500;
    private static final int CREATE_TIMEOUT_MILLIS = 1_000;
    private static final int CLOSE_TIMEOUT_MILLIS = 200;
    private static final String DEFAULT_TIMES = "tickTime=2000\ninitLimit=10\nsyncLimit=5\n";
    private static final String TIGHT_TIMES = "tickTime=200\ninitLimit=50\nsyncLimit=3\n";
    private static final String TIGHT_FLAG = "-Dzookeeper.cnxTimeout=500";

    private final Path jars;
    private final String java;
    private final String heap;
    private final int flushDelayMillis;
    private final List<String> tlsFlags;

    /** Configures the servers. The directory {@code jars} contains ZooKeeper and its dependencies. */
    public ZooKeeperServers(Path jars, String java, String heap) {
        this(jars, java, heap, 0);
    }

    /** Also sets {@code flushDelay}, the time for which a server collects writes before it flushes them. */
    public ZooKeeperServers(Path jars, String java, String heap, int flushDelayMillis) {
        this(jars, java, heap, flushDelayMillis, List.of());
    }

    private ZooKeeperServers(Path jars, String java, String heap, int flushDelayMillis, List<String> tlsFlags) {
        this.tlsFlags = tlsFlags;
        this.flushDelayMillis = flushDelayMillis;
        this.jars = jars.toAbsolutePath();
        this.java = java;
        this.heap = heap;
    }

    /** Returns a copy whose client port also accepts TLS, which requires ZooKeeper's Netty transport. */
    public ZooKeeperServers with(Certificates tls) {
        return new ZooKeeperServers(
                jars,
                java,
                heap,
                flushDelayMillis,
                List.of(
                        "-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "-Dzookeeper.client.portUnification=true",
                        "-Dzookeeper.ssl.clientAuth=none",
                        "-Dzookeeper.ssl.keyStore.location=" + tls.keyAndCertificate(),
                        "-Dzookeeper.ssl.trustStore.location=" + tls.authority()));
    }

    @Override
    public String name() {
        return flushDelayMillis == 0 ? "zookeeper" : WITH_FLUSH_DELAY + flushDelayMillis;
    }

    @Override
    public @Nullable String missing() {
        return Files.isDirectory(jars) ? null : jars + " not found; run mvn -B -q package -DskipTests";
    }

    @Override
    public String version() {
        return Version.getVersion();
    }

    @Override
    public String options(Tuning tuning) {
        return heap
                + (flushDelayMillis == 0 ? "" : " " + flushDelayFlag())
                + (tuning == Tuning.TIGHT
                        ? " " + TIGHT_FLAG + " " + TIGHT_TIMES.strip().replace('\n', ' ')
                        : "");
    }

    private String flushDelayFlag() {
        return "-Dzookeeper.flushDelay=" + flushDelayMillis;
    }

    @Override
    public List<String> prepare(Address self, List<Address> all, Tuning tuning) throws IOException {
        Path data = Files.createDirectories(self.directory().resolve("data"));
        Files.writeString(data.resolve("myid"), Integer.toString(self.number()));
        StringBuilder config = new StringBuilder(tuning == Tuning.TIGHT ? TIGHT_TIMES : DEFAULT_TIMES);
        config.append("dataDir=").append(data).append('\n');
        config.append("clientPort=").append(self.clientPort()).append('\n');
        config.append("clientPortAddress=").append(Address.HOST).append('\n');
        config.append("admin.enableServer=false\n4lw.commands.whitelist=srvr,mntr\nmaxClientCnxns=0\n");
        for (Address peer : all) {
            config.append("server.").append(peer.number()).append('=').append(Address.HOST);
            config.append(':')
                    .append(peer.peerPort())
                    .append(':')
                    .append(peer.electionPort())
                    .append('\n');
        }
        Path file = self.directory().resolve("zoo.cfg");
        Files.writeString(file, config);
        Files.writeString(self.directory().resolve("logback.xml"), LOGBACK);
        List<String> command = new ArrayList<>(List.of(java, heap, flushDelayFlag()));
        if (tuning == Tuning.TIGHT) {
            command.add(TIGHT_FLAG);
        }
        command.addAll(tlsFlags);
        command.addAll(List.of("-cp", self.directory() + ":" + jars + "/*"));
        command.addAll(List.of("org.apache.zookeeper.server.quorum.QuorumPeerMain", file.toString()));
        return command;
    }

    private static final String LOGBACK = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d %-5level %logger{20} %msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="out"/></root>
            </configuration>
            """;

    @Override
    public double watches(Address member) {
        return new ServerMetrics(query(member, "mntr")).value("zk_watch_count");
    }

    @Override
    public boolean isLeader(Address member) {
        return query(member, "srvr").contains("Mode: leader");
    }

    private static String query(Address member, String command) {
        try (Socket socket = new Socket()) {
            socket.connect(member.client(), QUERY_TIMEOUT_MILLIS);
            socket.setSoTimeout(QUERY_TIMEOUT_MILLIS);
            socket.getOutputStream().write(command.getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            // Expected: callers poll servers that may be down.
            return "";
        }
    }

    /** Tries a write, but only once the server is serving, so that the client's reconnect delays are not measured. */
    @Override
    public boolean write(Address member) {
        if (!query(member, "srvr").contains("Mode: ")) {
            return false;
        }
        try {
            ZooKeeper session = new ZooKeeper(member.clientHostAndPort(), SESSION_TIMEOUT_MILLIS, event -> {});
            try {
                return create(session);
            } finally {
                session.close(CLOSE_TIMEOUT_MILLIS);
            }
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean create(ZooKeeper session) throws InterruptedException {
        CountDownLatch answered = new CountDownLatch(1);
        AtomicBoolean acknowledged = new AtomicBoolean();
        session.create(
                "/first",
                new byte[] {'1'},
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT,
                (code, path, context, name) -> {
                    acknowledged.set(code == Code.OK.intValue() || code == Code.NODEEXISTS.intValue());
                    answered.countDown();
                },
                null);
        return answered.await(CREATE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS) && acknowledged.get();
    }
}
