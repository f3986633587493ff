package io.balsa.peer.transport;

import io.balsa.base.logging.QuietLog;
import io.balsa.raft.NodeId;
import io.balsa.tls.TlsPort;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a stalled server tell its peers that it is stuck rather than down. The transport shares the blocked thread, so a
 * notice is the only frame of a new connection from another event loop. It serves only for diagnosis. Thread-safe.
 *
 * <p>The body is the sender's ID (4 bytes), the stall's duration in milliseconds (8 bytes), and the process ID that the
 * receiver knows from the sender's handshake.
 */
public final class StallNotices {
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int FIXED_BYTES = Integer.BYTES + Long.BYTES;

    private record Notice(long stalledMillis, long receivedAtNanos) {}

    private final NodeId self;
    private final String processId;
    private final Map<NodeId, Hello> hellos;
    private final Map<NodeId, PeerConnection> connections;
    private final PeerResolver resolver;
    private final @Nullable TlsPort tls;
    private final QuietLog log;
    private final Map<NodeId, Notice> received = new ConcurrentHashMap<>();

    StallNotices(
            NodeId self,
            String processId,
            Map<NodeId, Hello> hellos,
            Map<NodeId, PeerConnection> connections,
            PeerResolver resolver,
            @Nullable TlsPort tls,
            QuietLog log) {
        this.self = self;
        this.processId = processId;
        this.hellos = hellos;
        this.connections = connections;
        this.resolver = resolver;
        this.tls = tls;
        this.log = log;
    }

    /** Sends a notice, ignoring any failure. Call it on an event loop of {@code vertx}, which must not be Raft's. */
    public void send(Vertx vertx, NodeId peer, long stalledMillis) {
        PeerConnection connection = connections.get(peer);
        if (connection == null) {
            return;
        }
        byte[] process = processId.getBytes(StandardCharsets.UTF_8);
        NetClient client =
                vertx.createNetClient(new NetClientOptions().setConnectTimeout(TcpTransport.CONNECT_TIMEOUT_MILLIS));
        new Dialler(client, resolver, vertx.getOrCreateContext(), tls, log)
                .dial(connection.dialled(), false)
                .onSuccess(socket -> {
                    socket.exceptionHandler(failure -> {
                        // The next notice follows soon.
                    });
                    Wire.write(socket, Frame.HEADER_BYTES + FIXED_BYTES + process.length, out -> {
                        int start = Frame.begin(out, Frame.STALLED);
                        out.writeInt(self.value()).writeLong(stalledMillis).writeBytes(process);
                        Frame.end(out, start);
                    });
                });
        // The receiver closes the connection, unless it is stalled too.
        vertx.setTimer(PeerConnection.HELLO_TIMEOUT_MILLIS, late -> client.close());
    }

    static boolean isNotice(ByteBuffer frame) {
        int at = frame.position();
        return frame.remaining() > 2 + FIXED_BYTES
                && frame.get(at) == Frame.VERSION
                && frame.get(at + 1) == Frame.STALLED;
    }

    /**
     * Records a peer's notice, unless its last handshake came from another process. There has been no handshake if this
     * server started during the stall.
     */
    void receive(ByteBuffer frame) {
        int sender = frame.position(frame.position() + 2).getInt();
        long stalledMillis = frame.getLong();
        NodeId peer = sender > 0 ? new NodeId(sender) : null;
        if (peer == null || !connections.containsKey(peer)) {
            return;
        }
        Hello hello = hellos.get(peer);
        if (hello == null || hello.processId().contentEquals(StandardCharsets.UTF_8.decode(frame))) {
            received.put(peer, new Notice(stalledMillis, System.nanoTime()));
        }
    }

    /** Returns the duration in a peer's notice of the last few seconds, or 0 if there is none. */
    public long stalledMillisOf(NodeId peer) {
        Notice last = received.get(peer);
        return last != null && System.nanoTime() - last.receivedAtNanos() < VALID_NANOS ? last.stalledMillis() : 0;
    }
}
