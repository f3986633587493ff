package io.balsa.port.http.admin;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Node;
import io.balsa.node.SpaceGuard;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.http.batch.BatchService;
import io.balsa.port.http.keys.KeyService;
import io.balsa.port.http.keys.RangeService;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.txn.TxnService;
import io.balsa.port.http.watch.WatchService;
import io.balsa.port.watch.WatchLoop;
import io.balsa.port.watch.Watches;
import io.balsa.report.metrics.StoreView;

/** {@code /v1/limits}: reports the server's limits. */
public final class LimitService implements Service {
    private final StoreView store;

    public LimitService(StoreView store) {
        this.store = store;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/v1/limits", exchange -> limits(exchange, routes.config().limits()))
                .requires(RoutePermission.NOTHING);
    }

    private void limits(Exchange exchange, PortLimits http) {
        JsonBuffer json = exchange.response().json();
        json.beginObject();
        json.field("keyBytes", Key.BYTES_MAX);
        json.field("valueBytes", KeyService.VALUE_BYTES_MAX);
        json.field("requestBytes", Limits.REQUEST_BYTES_MAX);
        json.field("batchOperations", BatchService.OPERATIONS_MAX);
        json.field("batchBytes", BatchService.BYTES_MAX);
        json.field("batchAnswerBytes", BatchService.RESPONSE_BYTES_MAX);
        json.field("txnEntries", Command.Txn.ENTRIES_MAX);
        json.field("txnBytes", TxnService.BYTES_MAX);
        json.field("txnAnswerBytes", Command.Txn.RESULT_BYTES_MAX);
        json.field("appendPrefixBytes", Command.Append.PREFIX_BYTES_MAX);
        json.field("leases", LeaseCommand.LEASES_MAX);
        json.field("leaseKeys", LeaseCommand.KEYS_MAX);
        json.field("ttlMillisLeast", LeaseCommand.TTL_MILLIS_MIN);
        json.field("ttlMillis", LeaseCommand.TTL_MILLIS_MAX);
        json.field("lockNameBytes", LeaseCommand.LOCK_BYTES_MAX);
        json.field("lockValueBytes", LeaseCommand.HOLDER_BYTES_MAX);
        json.field("lockWaitMillis", LeaseCommand.WAIT_MILLIS_MAX);
        json.field("lockWaits", Node.LOCK_WAITS_MAX);
        json.field("requestLineBytes", Limits.REQUEST_LINE_BYTES_MAX);
        json.field("headers", Limits.HEADERS_MAX);
        json.field("headerBytes", Limits.HEADER_BYTES_MAX);
        json.field("idempotencyKeyBytes", IdempotencyKey.BYTES_MAX);
        json.field("idempotencyKeys", KvStateMachine.IDEMPOTENCY_RECORDS_MAX);
        json.field("idempotencyBytes", KvStateMachine.IDEMPOTENCY_BYTES_MAX);
        json.field("pipelinedRequests", 1);
        json.field("pageItems", RangeService.PAGE_ITEMS_MAX);
        json.field("pageItemsDefault", RangeService.PAGE_ITEMS_DEFAULT);
        json.field("pageBytes", RangeService.PAGE_BYTES_MAX);
        json.field("delimiterBytes", RangeService.DELIMITER_BYTES_MAX);
        json.field("countedKeys", RangeService.COUNT_MAX);
        json.field("deletedKeys", RangeService.DELETE_KEYS_MAX);
        json.field("timeoutMillis", CommonParameters.TIMEOUT_MILLIS_MAX);
        json.field("timeoutMillisDefault", CommonParameters.TIMEOUT_MILLIS_DEFAULT);
        json.field("stateBytes", store.quotaBytes());
        json.field("diskFreeBytes", store.minFreeBytes());
        json.field("connections", http.connectionsMax());
        json.field("watches", Watches.WATCHES_MAX);
        json.field("watchSelectors", WatchService.SELECTORS_MAX);
        json.field("watchWaitMillis", WatchService.WAIT_MILLIS_MAX);
        json.field("watchSilenceMillis", WatchLoop.PROGRESS_INTERVAL_MILLIS);
        json.field("inFlightRequests", http.inFlightRequestsMax());
        json.field("inFlightBytes", http.inFlightBytesMax());
        json.field("responseBytes", http.responseBytesMax());
        json.field("reservedLocks", SpaceGuard.RESERVED_LOCKS);
        json.field("headMillis", http.headMillisMax());
        json.field("bodyMillis", http.bodyMillisMax());
        json.field("idleMillis", http.idleMillisMax());
        json.endObject();
        exchange.response().send(200, json);
    }
}
