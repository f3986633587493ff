package io.balsa.port.etcd;

import static org.awaitility.Awaitility.await;

import io.balsa.etcd.proto.StatusResponse;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Real servers in this JVM with the etcd port open. Its election timeouts are long, so that a busy machine causes no election. */
public final class EtcdCluster implements AutoCloseable {
    public record Peer(LocalNode node, int port) {
        public EtcdClient connect() {
            return EtcdClient.connect(port);
        }

        /** Returns the value of a gauge without labels. */
        public double metric(String name) {
            try (InputStream metrics =
                    URI.create("http://" + node.http + "/metrics").toURL().openStream()) {
                return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(name + " "))
                        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                        .findFirst()
                        .orElseThrow();
            } catch (IOException unreachable) {
                throw new UncheckedIOException(unreachable);
            }
        }
    }

    private final List<Peer> peers = new ArrayList<>();
    private final List<String> options;

    /** Starts {@code size} servers with these further options, and waits until all are healthy. */
    public EtcdCluster(Path directory, int size, String... options) throws IOException, InterruptedException {
        this.options = List.of(options);
        for (int i = 1; i <= size; i++) {
            peers.add(new Peer(new LocalNode(directory, "n" + i), Ports.free()));
        }
        for (Peer peer : peers) {
            start(peer);
        }
        for (Peer peer : peers) {
            try (EtcdClient client = peer.connect()) {
                await().pollDelay(Duration.ZERO)
                        .atMost(EtcdClient.WAIT_MAX)
                        .until(() -> client.get("/health").status() == 200);
            }
        }
    }

    /** Starts a server, also after {@code peer.node().stop()}. */
    public void start(Peer peer) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(options);
        all.add("--etcd-port=" + peer.port());
        if (peers.size() > 1) {
            all.add(LocalNode.peers(peers.stream().map(Peer::node).toArray(LocalNode[]::new)));
            all.add("--election-ms=4000-6000");
        }
        peer.node().start(all.toArray(String[]::new));
    }

    /** Returns the server n1 for index 0, and so on. */
    public Peer peer(int index) {
        return peers.get(index);
    }

    /** Waits for a server that leads, or for one that follows a leader. All servers must be running. */
    public Peer find(boolean leads) {
        return await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .until(() -> peers.stream().filter(peer -> hasRole(peer, leads)).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean hasRole(Peer peer, boolean leads) {
        try (EtcdClient client = peer.connect()) {
            StatusResponse status = client.call(Methods.STATUS);
            return status.getLeader() != 0
                    && leads == (status.getLeader() == status.getHeader().getMemberId());
        }
    }

    @Override
    public void close() {
        for (int i = peers.size() - 1; i >= 0; i--) {
            peers.get(i).node().stop();
        }
    }
}
