package io.balsa.port.http.txn;

import static io.balsa.port.http.support.CommonParameters.TIMEOUT;
import static io.balsa.port.http.support.WriteIds.WRITE_ID;

import io.balsa.kv.TxnOperation;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.SingleWrite;
import java.nio.ByteBuffer;

/** {@code /v1/txn}: reads and changes several keys atomically. */
public final class TxnService implements Service {
    public static final int BYTES_MAX = Limits.REQUEST_BYTES_MAX;

    private final NodeGateway gateway;

    public TxnService(NodeGateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public void register(Routes routes) {
        routes.post("/v1/txn", this::begin)
                .requires(RoutePermission.WRITE)
                .parameters(TIMEOUT, WRITE_ID)
                .takesBody()
                .takesFence()
                .redirectsEarly(gateway::redirects);
    }

    private void begin(Exchange exchange) {
        exchange.readBody(BYTES_MAX, "the transaction", body -> start(exchange, body));
    }

    private void start(Exchange exchange, ByteBuffer body) {
        Transaction txn = Transaction.of(body);
        if (gateway.responses.node.access().isAuthEnabled()) {
            exchange.setAuditTarget(txn.keys());
        }
        gateway.write(txn.command(), new SingleWrite(gateway, exchange, txn) {
            @Override
            protected void succeeded(WriteResult.Applied applied) {
                if (txn.branch(applied.outcome()).stream().noneMatch(TxnOperation::writes)) {
                    exchange.response().markReadOnly();
                }
                super.succeeded(applied);
            }
        });
    }
}
