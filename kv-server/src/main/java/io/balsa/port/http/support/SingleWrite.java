package io.balsa.port.http.support;

import io.balsa.kv.Outcome;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Problem;
import org.jspecify.annotations.Nullable;

/** Sends the response to a {@link Write} that has its own request. */
public class SingleWrite extends WriteResponder {
    protected final Write write;

    private final NodeGateway gateway;
    private boolean isRefreshed;

    public SingleWrite(NodeGateway gateway, Exchange exchange, Write write) {
        super(gateway.responses, exchange, write.isIdempotent());
        this.gateway = gateway;
        this.write = write;
    }

    @Override
    protected boolean retries(WriteResult.Applied applied) {
        boolean hasKey = exchange.head().idempotencyKey() != null;
        long lease = isRefreshed ? 0 : LeaseRefresh.leaseOf(write, hasKey, applied, exchange);
        if (lease != 0) {
            refresh(lease, applied);
        }
        return lease != 0;
    }

    /** Renews a lease, and then responds with {@code success} or with the error. */
    public void refresh(long lease, WriteResult.Applied success) {
        isRefreshed = true;
        long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        LeaseRefresh.renew(gateway.node(exchange), lease, timeoutMillis, success, this);
    }

    @Override
    protected @Nullable Problem problem(Outcome outcome) {
        return write.problem(outcome);
    }

    @Override
    protected void succeeded(WriteResult.Applied applied) {
        Outcome outcome = applied.outcome();
        exchange.response().sendObject(write.status(outcome), json -> write.fields(json, outcome));
    }
}
