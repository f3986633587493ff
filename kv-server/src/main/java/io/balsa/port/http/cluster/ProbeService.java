package io.balsa.port.http.cluster;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.raft.Member;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** {@code /livez} and {@code /readyz}: whether to restart this server, and whether to send it traffic. */
public final class ProbeService implements Service {
    /** The Raft thread counts as stuck, for example on its disk, if one loop iteration takes longer than this. */
    private static final long TURN_AGE_MILLIS_MAX = 10_000;
    /** A server with more committed but unapplied entries than this is not ready. */
    private static final long UNAPPLIED_ENTRIES_MAX = 10_000;

    private static final Parameter VERBOSE = new Parameter("verbose");

    private final Node node;
    private final String directoryId;
    private final LongSupplier lastTurnAgeMillis;
    private final StartupReplay replay;
    private final BooleanSupplier isOpeningPort;

    public ProbeService(
            Node node,
            String directoryId,
            LongSupplier lastTurnAgeMillis,
            StartupReplay replay,
            BooleanSupplier isOpeningPort) {
        this.directoryId = directoryId;
        this.node = node;
        this.lastTurnAgeMillis = lastTurnAgeMillis;
        this.replay = replay;
        this.isOpeningPort = isOpeningPort;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/livez", this::livez)
                .requires(RoutePermission.NOTHING)
                .probe()
                .servedWhileStopping();
        routes.get("/readyz", this::readyz)
                .requires(RoutePermission.NOTHING)
                .probe()
                .parameters(VERBOSE);
    }

    private void livez(Exchange exchange) {
        long ageMillis = lastTurnAgeMillis.getAsLong();
        boolean isLive = ageMillis <= TURN_AGE_MILLIS_MAX;
        respond(exchange, isLive, isLive ? "ok\n" : "stuck: the Raft loop last ran " + ageMillis + " ms ago\n");
    }

    /** Returns whether {@code /readyz} would succeed. */
    public boolean isReady() {
        return isReady(node.status(), lastTurnAgeMillis.getAsLong());
    }

    private boolean isReady(NodeStatus status, long ageMillis) {
        return ageMillis <= TURN_AGE_MILLIS_MAX
                && status.leader() != null
                && unapplied(status) <= UNAPPLIED_ENTRIES_MAX
                && replay.remaining(status) == 0
                && status.data() == NodeStatus.Data.CURRENT
                && hasJoined(status)
                && !isOpeningPort.getAsBoolean();
    }

    private static long unapplied(NodeStatus status) {
        return status.log().commitIndex() - status.state().appliedIndex();
    }

    private void readyz(Exchange exchange) {
        boolean verbose = exchange.parameters().flag(VERBOSE);
        NodeStatus status = node.status();
        long ageMillis = lastTurnAgeMillis.getAsLong();
        long unapplied = unapplied(status);
        boolean serves = ageMillis <= TURN_AGE_MILLIS_MAX;
        boolean hasLeader = status.leader() != null;
        boolean caughtUp = unapplied <= UNAPPLIED_ENTRIES_MAX;
        boolean hasJoined = hasJoined(status);
        boolean ready = isReady(status, ageMillis);
        StringBuilder text = new StringBuilder();
        if (verbose) {
            check(text, serves, "the Raft loop last ran " + ageMillis + " ms ago");
            check(text, hasLeader, hasLeader ? status.leader() + " leads in term " + status.term() : "no leader");
            check(text, caughtUp, unapplied + " committed entries are not applied yet");
            check(text, status.data() == NodeStatus.Data.CURRENT, describe(status.data()));
            long unreplayed = replay.remaining(status);
            check(text, unreplayed == 0, unreplayed + " entries from before the restart are not applied yet");
            check(
                    text,
                    hasJoined,
                    hasJoined
                            ? "this server has joined the cluster"
                            : "this server has not finished joining the cluster");
            if (isOpeningPort.getAsBoolean()) {
                check(text, false, "the etcd port is not open yet");
            }
        }
        text.append(ready ? "ready\n" : "not ready\n");
        respond(exchange, ready, text.toString());
    }

    /**
     * Returns whether the membership lists this server's current data directory and it has finished joining. A wiped
     * server follows the leader immediately, but a rolling restart must wait until it can vote again.
     */
    private boolean hasJoined(NodeStatus status) {
        Member own = status.membership().member(status.id());
        return own != null && own.directoryId().equals(directoryId) && own.role() != Member.Role.JOINING;
    }

    private static String describe(NodeStatus.Data data) {
        return switch (data) {
            case CURRENT -> "this server has caught up with the leader";
            case BEHIND -> "this server has not caught up with a leader";
            case MISSING -> "this server's data files were deleted or moved";
        };
    }

    private static void check(StringBuilder text, boolean passed, String what) {
        text.append(passed ? "[+] " : "[-] ").append(what).append('\n');
    }

    private static void respond(Exchange exchange, boolean good, String text) {
        exchange.response().send(good ? 200 : 503, Headers.TEXT, text);
    }
}
