package io.balsa.port.http;

import static io.balsa.port.http.TestServer.utf8;

import io.balsa.node.LeaderTransfer;
import io.balsa.node.Node;
import io.balsa.node.PeerLink;
import io.balsa.node.StallGuard;
import io.balsa.node.Timeouts;
import io.balsa.peer.forward.ForwardingNode;
import io.balsa.peer.forward.TestLink;
import io.balsa.port.http.cluster.RemoteServers;
import io.balsa.raft.NodeId;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fakes the other servers of a cluster. Each responds on a separate thread. */
public final class FakePeers implements RemoteServers {
    /** The peers' reports. A peer without an entry is unreachable. */
    public final Map<NodeId, String> reports = new ConcurrentHashMap<>();

    /** The node that receives forwarded writes. If null, the connection is lost before the response. */
    public volatile @Nullable InProcessNode leader;

    public volatile @Nullable NodeId forwardedTo;

    private final List<Runnable> held = new ArrayList<>();
    private boolean holding;

    private final ScheduledExecutorService thread = GlobalEventExecutor.INSTANCE;
    private final Node forwarding;

    FakePeers(Node local) {
        forwarding = new ForwardingNode(local, thread, new StallGuard(Timeouts.STANDARD), this::connect, () -> true);
    }

    @Override
    public void requestReport(NodeId server, Consumer<Result> reply) {
        String report = reports.get(server);
        Result result =
                report == null ? new Result.Unreachable("it is not connected") : new Result.Reported(utf8(report));
        Runnable respond = () -> reply.accept(result);
        synchronized (held) {
            if (holding) {
                held.add(respond);
                return;
            }
        }
        new Thread(respond, "report of " + server).start();
    }

    /** Delays the reports until {@link #release}. */
    public void hold() {
        synchronized (held) {
            holding = true;
        }
    }

    int held() {
        synchronized (held) {
            return held.size();
        }
    }

    public void release() {
        synchronized (held) {
            holding = false;
            held.forEach(Runnable::run);
            held.clear();
        }
    }

    private PeerLink connect(NodeId to) {
        forwardedTo = to;
        return new TestLink(leader, thread);
    }

    @Override
    public Node forwardingNode() {
        return forwarding;
    }

    @Override
    public LeaderTransfer forwardingTransfer() {
        return (target, timeoutMillis, reply) -> reply.accept(new LeaderTransfer.Result.Done(new NodeId(3), 8));
    }

    void clear() {
        reports.clear();
        leader = null;
        forwardedTo = null;
    }
}
