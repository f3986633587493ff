package io.balsa.port.http.cluster;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Routes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The status requests that wait for the leader of a later term. Owned by one event loop. */
final class LeaderWaits {
    /** A failover of the waiting clients takes this much longer. */
    private static final long CHECK_MILLIS = 5;

    private record Wait(Exchange exchange, long afterTerm, long endNanos) {}

    private final Routes routes;
    private final Node node;
    private final Consumer<Exchange> respond;
    private final Set<Wait> waits = new LinkedHashSet<>();
    private boolean isChecking;

    LeaderWaits(Routes routes, Node node, Consumer<Exchange> respond) {
        this.routes = routes;
        this.node = node;
        this.respond = respond;
    }

    /** Responds once this server knows the leader of a term after {@code afterTerm}, and at the latest after {@code millis}. */
    void add(Exchange exchange, long afterTerm, long millis) {
        Wait wait = new Wait(exchange, afterTerm, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
        if (hasEnded(wait, node.status(), System.nanoTime())) {
            respond.accept(exchange);
            return;
        }
        waits.add(wait);
        exchange.beginLongWait(() -> end(wait));
        checkSoon();
    }

    private static boolean hasEnded(Wait wait, NodeStatus status, long nowNanos) {
        return (status.leader() != null && status.term() > wait.afterTerm) || nowNanos - wait.endNanos >= 0;
    }

    private void checkSoon() {
        if (!isChecking && !waits.isEmpty()) {
            isChecking = true;
            routes.after(CHECK_MILLIS, this::check);
        }
    }

    private void check() {
        isChecking = false;
        NodeStatus status = node.status();
        long now = System.nanoTime();
        List<Wait> ended =
                waits.stream().filter(wait -> hasEnded(wait, status, now)).toList();
        ended.forEach(this::end);
        checkSoon();
    }

    private void end(Wait wait) {
        if (waits.remove(wait)) {
            wait.exchange.resume(() -> respond.accept(wait.exchange));
        }
    }
}
