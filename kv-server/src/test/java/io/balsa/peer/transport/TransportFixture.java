package io.balsa.peer.transport;

import static io.balsa.kv.CommandVersions.FLOOR;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.balsa.node.SpaceAlarm;
import io.balsa.process.Ports;
import io.balsa.raft.Envelope;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.tls.TlsPort;
import io.vertx.core.Vertx;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.slf4j.LoggerFactory;

/** A base class for tests that run several transports on loopback, and capture their messages and logs. */
abstract class TransportFixture {
    static final NodeId N1 = new NodeId(1);
    static final NodeId N2 = new NodeId(2);
    static final NodeId N3 = new NodeId(3);
    static final String LOOPBACK = "127.0.0.1";

    final Vertx vertx = Vertx.vertx();
    final SortedMap<NodeId, HostAndPort> addresses = new TreeMap<>();
    final List<Server> servers = new ArrayList<>();
    final LogLines logLines = new LogLines();

    /** The command version of servers created after it is set. */
    int commandVersion = FLOOR;

    /** The TLS settings of servers created after it is set, or null for plaintext. */
    @Nullable
    TlsPort tls;

    /** The resolver of servers created after it is set. */
    PeerResolver resolver = new PeerResolver();

    /** A transport that records the messages and events that it delivers. */
    final class Server implements LocalServer {
        final NodeId id;
        final TcpTransport transport;
        final Queue<Envelope> received = new ConcurrentLinkedQueue<>();
        final Queue<NodeId> closed = new ConcurrentLinkedQueue<>();
        final Queue<PeerInfo> handshakes = new ConcurrentLinkedQueue<>();
        volatile String clusterUuid = "";
        final int port;

        volatile @Nullable SpaceAlarm spaceAlarm;
        volatile UnaryOperator<byte[]> requestHandler = request -> request;

        Server(NodeId id, String clusterId) throws IOException {
            this(id, clusterId, Objects.requireNonNull(addresses.get(id)), addresses);
        }

        /** @param peerAddresses the peer addresses that the server is configured with */
        Server(NodeId id, String clusterId, HostAndPort address, SortedMap<NodeId, HostAndPort> peerAddresses)
                throws IOException {
            this(id, clusterId, "data-" + id, address.toString(), address, peerAddresses, transport -> {});
        }

        /** @param prepare runs before the transport starts */
        Server(
                NodeId id,
                String clusterId,
                String directory,
                String advertised,
                HostAndPort address,
                SortedMap<NodeId, HostAndPort> peerAddresses,
                Consumer<TcpTransport> prepare)
                throws IOException {
            this.id = id;
            TransportConfig config = new TransportConfig(
                    id,
                    clusterId,
                    directory,
                    advertised,
                    "http://" + id,
                    address,
                    peerAddresses,
                    Map.of(),
                    commandVersion);
            transport = new TcpTransport(vertx, config, this, tls, resolver);
            prepare.accept(transport);
            servers.add(this);
            port = get(transport.start());
        }

        @Override
        public void receive(List<Envelope> envelopes) {
            received.addAll(envelopes);
        }

        @Override
        public void connectionClosed(NodeId peer) {
            closed.add(peer);
        }

        @Override
        public void onHandshake(PeerInfo peer) {
            handshakes.add(peer);
        }

        @Override
        public String clusterUuid() {
            return clusterUuid;
        }

        @Override
        public void adoptClusterUuid(String uuid) {
            clusterUuid = uuid;
        }

        @Override
        public @Nullable String checkCluster(PeerInfo peer, String peerUuid) {
            return clusterUuid.isEmpty() || peerUuid.isEmpty() || peerUuid.equals(clusterUuid) ? null : "another UUID";
        }

        @Override
        public long lastLogIndex() {
            return 0;
        }

        @Override
        public @Nullable SpaceAlarm spaceAlarm() {
            return spaceAlarm;
        }

        @Override
        public byte[] handleRequest(byte[] request) {
            return requestHandler.apply(request);
        }

        void send(NodeId to, long term) {
            send(List.of(new Envelope(id, to, new Message.TimeoutNow(term))));
        }

        /** Sends messages on the transport's thread, and waits for that call to return. */
        void send(List<Envelope> turn) {
            CompletableFuture.runAsync(() -> transport.send(turn), transport.thread())
                    .join();
        }

        void awaitConnected(NodeId... peers) {
            for (NodeId peer : peers) {
                await().pollInterval(Duration.ofMillis(2)).until(() -> transport.isConnectedTo(peer));
            }
        }
    }

    static final class LogLines extends AppenderBase<ILoggingEvent> {
        final Queue<String> lines = new ConcurrentLinkedQueue<>();

        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    }

    static <T> T get(io.vertx.core.Future<T> future) throws IOException {
        try {
            return future.toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
        } catch (java.util.concurrent.ExecutionException failed) {
            throw new IOException(failed.getCause());
        } catch (InterruptedException | java.util.concurrent.TimeoutException late) {
            throw new AssertionError(late);
        }
    }

    static HostAndPort freeAddress() throws IOException {
        return HostAndPort.create(LOOPBACK, Ports.free());
    }

    @BeforeEach
    void setUpTransports() throws IOException {
        addresses.put(N1, freeAddress());
        addresses.put(N2, freeAddress());
        logLines.start();
        ((Logger) LoggerFactory.getLogger("io.balsa.transport.TcpTransport")).addAppender(logLines);
        ((Logger) LoggerFactory.getLogger(TlsPort.class)).addAppender(logLines);
    }

    @AfterEach
    void closeAll() throws IOException {
        for (Server server : servers) {
            get(server.transport.close());
        }
        get(vertx.close());
        ((Logger) LoggerFactory.getLogger("io.balsa.transport.TcpTransport")).detachAppender(logLines);
        ((Logger) LoggerFactory.getLogger(TlsPort.class)).detachAppender(logLines);
    }

    Hello helloToFirst(NodeId from) {
        return new Hello(from, N1, "home", "data-raw", "", "http://raw", "", 0, false, FLOOR, "", "", null);
    }

    static List<Long> terms(Queue<Envelope> received, NodeId from) {
        return received.stream()
                .filter(envelope -> envelope.from().equals(from))
                .map(envelope -> envelope.message().term())
                .toList();
    }

    static void awaitLast(Server server, NodeId from, long term) {
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> terms(server.received, from).contains(term));
    }
}
