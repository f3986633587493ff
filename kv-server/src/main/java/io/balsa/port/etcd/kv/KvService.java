package io.balsa.port.etcd.kv;

import com.google.protobuf.Message;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.CompactionResponse;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.DeleteRangeResponse;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.PutResponse;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.RequestOp;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.TxnResponse;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.node.Consistency;
import io.balsa.port.admission.Budgets;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.Failures;
import io.balsa.port.etcd.support.Keys;
import io.balsa.port.etcd.support.LargeReads;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Serves Range, Put, DeleteRange, Txn and Compact. Owned by one event loop. */
public final class KvService implements Service {
    private static final int CACHED_COUNTS_MAX = 64;

    /**
     * The heap reserved for each comparison or operation of a transaction, apart from its keys and value. This is about
     * four times the real size, because a heap full of small objects can cause a GC pause long enough to trigger an
     * election.
     */
    private static final int TXN_ENTRY_HEAP_BYTES = 2 << 10;

    private final EtcdNode node;
    private final Budgets budgets;
    private final LargeReads largeReads;

    /** Ranges that must be sorted wait separately and run one at a time, because each may need all memory for results. */
    private final LargeReads sortedReads;

    @SuppressWarnings("serial") // Never serialized.
    private final Map<RangeScan.Counted, Long> counts = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<RangeScan.Counted, Long> eldest) {
            return size() > CACHED_COUNTS_MAX;
        }
    };

    public KvService(EtcdNode node, Budgets budgets, LargeReads largeReads) {
        this.node = node;
        this.budgets = budgets;
        this.largeReads = largeReads;
        this.sortedReads = new LargeReads(budgets, System::nanoTime, 1);
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.RANGE, this::range);
        handlers.unary(Methods.PUT, this::put);
        handlers.unary(Methods.DELETE_RANGE, this::delete);
        handlers.unary(Methods.TXN, this::txn);
        handlers.unary(Methods.COMPACT, this::compact);
    }

    private void range(RangeRequest request, Call<RangeResponse> call) {
        RangeRead read = Requests.range(request);
        call.auditTarget(request.getKey()::toStringUtf8);
        Consistency consistency = request.getSerializable() ? Consistency.STALE : Consistency.LINEARIZABLE;
        RangePages pages = new RangePages(node, call, read);
        LargeReads queue = pages.isInScanOrder() ? largeReads : sortedReads;
        node.whenReady(call, () -> new RangeScan(pages, budgets, queue, counts).start(consistency));
    }

    private void put(PutRequest request, Call<PutResponse> call) {
        TxnOperation.Update update = Requests.put(request);
        call.auditTarget(request.getKey()::toStringUtf8);
        ByteBuffer value = update.value();
        if (value != null && request.getLease() == 0 && !request.getIgnoreLease()) {
            Command put = new Command.Put(update.key(), value, Precondition.NONE, update.returnPrevious());
            write(
                    request,
                    call,
                    put,
                    Outcome.Written.class,
                    written -> call.reply(TxnResponses.put(node.header(written.revision()), written.previous())));
        } else {
            write(request, call, txnOf(update), Outcome.Transacted.class, done -> {
                TxnResult.Updated updated = (TxnResult.Updated) done.results().getFirst();
                call.reply(TxnResponses.put(node.header(done.revision()), updated.previous()));
            });
        }
    }

    private void delete(DeleteRangeRequest request, Call<DeleteRangeResponse> call) {
        TxnOperation.DeleteRange delete = Requests.delete(request);
        call.auditTarget(request.getKey()::toStringUtf8);
        if (delete.returnPrevious() || delete.range().singleKey() != null) {
            write(request, call, txnOf(delete), Outcome.Transacted.class, done -> {
                TxnResult.Range deleted = (TxnResult.Range) done.results().getFirst();
                call.reply(TxnResponses.delete(node.header(done.revision()), deleted.count(), deleted.items()));
            });
        } else {
            deleteRange(request, call, new Command.DeleteRange(delete.range(), Command.DeleteRange.KEYS_MAX));
        }
    }

    /**
     * Deletes a range. If the range exceeds the ordinary limit on the number of keys, repeats the delete with a higher
     * limit. The higher limit is not used from the start, because a command with that limit raises the command version
     * that all members must support.
     */
    private void deleteRange(DeleteRangeRequest request, Call<DeleteRangeResponse> call, Command.DeleteRange delete) {
        write(request, call, delete, Outcome.class, outcome -> {
            if (outcome instanceof Outcome.RangeTooLarge && !delete.isLarge()) {
                deleteRange(request, call, new Command.DeleteRange(delete.range(), Command.DeleteRange.LARGE_KEYS_MAX));
            } else {
                Outcome.Deleted done = Failures.expect(Outcome.Deleted.class, outcome);
                call.reply(TxnResponses.delete(node.header(done.revision()), done.deleted(), List.of()));
            }
        });
    }

    private static Command.Txn txnOf(TxnOperation operation) {
        return new Command.Txn(List.of(), List.of(operation), List.of());
    }

    /**
     * Executes a transaction. Even a read-only transaction goes through the Raft log, so that the flow control for
     * writes also limits its load on the server.
     */
    private void txn(TxnRequest request, Call<TxnResponse> call) {
        Command.Txn txn = Requests.txn(request);
        call.reserve((long) TXN_ENTRY_HEAP_BYTES * entries(request));
        call.auditTarget(() -> firstKey(request));
        write(
                request,
                call,
                txn,
                Outcome.Transacted.class,
                done -> call.reply(TxnResponses.of(txn, done, node.header(done.revision()))));
    }

    private static int entries(TxnRequest request) {
        return request.getCompareCount() + entries(request.getSuccessList()) + entries(request.getFailureList());
    }

    private static int entries(List<RequestOp> operations) {
        int entries = operations.size();
        for (RequestOp operation : operations) {
            entries += operation.hasRequestTxn() ? entries(operation.getRequestTxn()) : 0;
        }
        return entries;
    }

    private static String firstKey(TxnRequest request) {
        if (request.getCompareCount() > 0) {
            return request.getCompare(0).getKey().toStringUtf8();
        }
        return request.getSuccessList().stream()
                .map(first -> first.getRequestPut()
                        .getKey()
                        .concat(first.getRequestRange().getKey())
                        .concat(first.getRequestDeleteRange().getKey())
                        .toStringUtf8())
                .findFirst()
                .orElse("");
    }

    private void compact(CompactionRequest request, Call<CompactionResponse> call) {
        long revision = request.getRevision();
        call.auditTarget(() -> "revision " + revision);
        node.whenReady(
                call,
                () -> node.read(call, new Query.History(), Consistency.LINEARIZABLE, result -> {
                    // Report "compacted" only if an earlier Compact call covered this revision. History's size and age
                    // limits also drop revisions, but a client cannot know which ones, so that is not an error.
                    long compacted = ((QueryResult.History) result).status().compactedRevision();
                    if (revision < 0 || (compacted > 0 && revision <= compacted)) {
                        throw new RpcException(Errors.COMPACTED);
                    }
                    write(
                            request,
                            call,
                            new HistoryCommand.Compact(revision),
                            Outcome.HistoryChanged.class,
                            done -> call.reply(CompactionResponse.newBuilder()
                                    .setHeader(node.header(done.revision()))
                                    .build()));
                }));
    }

    private <T extends Outcome> void write(
            Message request, Call<?> call, Command command, Class<T> expected, Consumer<T> next) {
        if (request.getSerializedSize() > Keys.REQUEST_BYTES_MAX) {
            throw new RpcException(Errors.REQUEST_TOO_LARGE);
        }
        node.whenReady(
                call,
                () -> node.write(call, command, applied -> next.accept(Failures.expect(expected, applied.outcome()))));
    }
}
