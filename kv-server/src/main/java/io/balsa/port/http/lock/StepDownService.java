package io.balsa.port.http.lock;

import io.balsa.kv.Holder;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import io.balsa.port.http.lease.RenewalBatcher;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.RoutePermission;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** {@code /v1/step-down}: asks a lock's holder to give way, and waits for its successor. */
public final class StepDownService implements Service {
    private static final long POLL_MILLIS = 100;

    private final NodeGateway gateway;
    private final RenewalBatcher.Timer timer;

    public StepDownService(NodeGateway gateway, RenewalBatcher.Timer timer) {
        this.gateway = gateway;
        this.timer = timer;
    }

    @Override
    public void register(Routes routes) {
        routes.post("/v1/step-down", this::stepDown)
                .requires(RoutePermission.CHANGE_LEASE)
                .parameters(LockHistoryService.NAME, LockService.FENCE, LockRequest.WAIT, CommonParameters.TIMEOUT)
                .redirectsEarly(gateway::redirects);
    }

    private void stepDown(Exchange exchange) {
        var request = new LeaseCommand.StepDown(LockHistoryService.name(exchange), LockService.fence(exchange));
        long waitMillis = exchange.parameters().millis(LockRequest.WAIT, 0, LeaseCommand.WAIT_MILLIS_MAX);
        exchange.admit();
        gateway.write(
                exchange, request, accepted -> new Wait(exchange, request, accepted.revision(), waitMillis).start());
    }

    /** Polls this server's own state, which needs no leader. It never fails, because the request was applied. */
    private final class Wait {
        private final Exchange exchange;
        private final LeaseCommand.StepDown request;
        private final long acceptedRevision;
        private final long waitMillis;
        private boolean isCancelled;

        Wait(Exchange exchange, LeaseCommand.StepDown request, long acceptedRevision, long waitMillis) {
            this.exchange = exchange;
            this.request = request;
            this.acceptedRevision = acceptedRevision;
            this.waitMillis = waitMillis;
        }

        void start() {
            if (waitMillis == 0) {
                send(false, null);
            } else {
                exchange.beginLongWait(() -> isCancelled = true);
                poll();
            }
        }

        private void poll() {
            gateway.node(exchange)
                    .read(
                            new Query.Lock(request.name(), 0),
                            Consistency.STALE,
                            CommonParameters.TIMEOUT_MILLIS_DEFAULT,
                            exchange.then(this::polled));
        }

        private void polled(ReadResult result) {
            if (result instanceof ReadResult.Served served
                    && served.result() instanceof QueryResult.Lock lock
                    && lock.revision() > acceptedRevision
                    && (lock.holder() == null || lock.holder().fence() != request.fence())) {
                send(true, lock.holder());
            } else if (isCancelled
                    || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - exchange.startNanos()) >= waitMillis) {
                send(false, null);
            } else {
                timer.after(POLL_MILLIS, () -> exchange.resume(this::poll));
            }
        }

        private void send(boolean hasEnded, @Nullable Holder successor) {
            exchange.response().sendObject(hasEnded ? 200 : 202, json -> {
                json.textField("name", request.name().toBytes());
                json.field("fence", request.fence());
                json.field("ended", hasEnded);
                if (successor != null) {
                    json.beginObject("successor");
                    LockService.fields(json, successor, 0);
                    json.endObject();
                }
            });
        }
    }
}
