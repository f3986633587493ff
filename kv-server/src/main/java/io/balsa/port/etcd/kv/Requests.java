package io.balsa.port.etcd.kv;

import io.balsa.etcd.proto.Compare;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RequestOp;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.kv.Command;
import io.balsa.kv.DuplicateKeyException;
import io.balsa.kv.KeyRange;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnCondition.Relation;
import io.balsa.kv.TxnCondition.Target;
import io.balsa.kv.TxnOperation;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.Keys;
import java.util.List;

/** Validates the KV service's requests and translates them. An invalid request is an {@link RpcException}. */
final class Requests {
    private Requests() {}

    static RangeRead range(RangeRequest request) {
        KeyRange range = Keys.range(request.getKey(), request.getRangeEnd());
        RangeRead.Order order = switch (request.getSortTarget()) {
            case KEY -> RangeRead.Order.KEY;
            case VERSION -> RangeRead.Order.VERSION;
            case CREATE -> RangeRead.Order.CREATE_REVISION;
            case MOD -> RangeRead.Order.MOD_REVISION;
            case VALUE -> RangeRead.Order.VALUE;
            case UNRECOGNIZED -> throw invalid("etcdserver: invalid sort option");
        };
        if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED) {
            throw invalid("etcdserver: invalid sort option");
        }
        return new RangeRead(
                range,
                Math.max(0, request.getRevision()),
                Math.max(0, request.getLimit()),
                request.getCountOnly()
                        ? RangeRead.Content.COUNT
                        : request.getKeysOnly() ? RangeRead.Content.KEYS : RangeRead.Content.VALUES,
                order,
                request.getSortOrder() == RangeRequest.SortOrder.DESCEND,
                revisions(request.getMinModRevision(), request.getMaxModRevision()),
                revisions(request.getMinCreateRevision(), request.getMaxCreateRevision()));
    }

    private static RangeRead.Revisions revisions(long min, long max) {
        return new RangeRead.Revisions(min, max == 0 ? Long.MAX_VALUE : max);
    }

    static TxnOperation.Update put(PutRequest request) {
        var key = Keys.key(request.getKey());
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            throw new RpcException(Errors.VALUE_PROVIDED);
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            throw new RpcException(Errors.LEASE_PROVIDED);
        }
        return new TxnOperation.Update(
                key,
                request.getIgnoreValue()
                        ? null
                        : request.getValue().asReadOnlyByteBuffer().slice(),
                request.getIgnoreLease() ? null : request.getLease(),
                request.getPrevKv());
    }

    static TxnOperation.DeleteRange delete(DeleteRangeRequest request) {
        return new TxnOperation.DeleteRange(Keys.range(request.getKey(), request.getRangeEnd()), request.getPrevKv());
    }

    static Command.Txn txn(TxnRequest request) {
        try {
            return txn(request, Command.Txn.ENTRIES_MAX);
        } catch (DuplicateKeyException duplicate) {
            throw new RpcException(Errors.DUPLICATE_KEY);
        } catch (IllegalArgumentException beyondLimit) {
            throw invalid("balsa: " + beyondLimit.getMessage());
        }
    }

    /**
     * Translates an etcd transaction. {@code entriesMax} limits the length of each of its compare, success and failure
     * lists. As in etcd, the limit for nested transactions is reduced by the length of the longest of these lists.
     */
    private static Command.Txn txn(TxnRequest request, int entriesMax) {
        int longest =
                Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (longest > entriesMax) {
            throw new RpcException(Errors.TOO_MANY_OPERATIONS);
        }
        return new Command.Txn(
                request.getCompareList().stream().map(Requests::condition).toList(),
                operations(request.getSuccessList(), entriesMax - longest),
                operations(request.getFailureList(), entriesMax - longest));
    }

    private static List<TxnOperation> operations(List<RequestOp> requests, int entriesMax) {
        return requests.stream().map(request -> operation(request, entriesMax)).toList();
    }

    private static TxnOperation operation(RequestOp request, int entriesMax) {
        return switch (request.getRequestCase()) {
            case REQUEST_RANGE -> new TxnOperation.GetRange(range(request.getRequestRange()));
            case REQUEST_PUT -> put(request.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange());
            case REQUEST_TXN -> new TxnOperation.Nested(txn(request.getRequestTxn(), entriesMax));
            case REQUEST_NOT_SET -> throw new RpcException(Errors.KEY_NOT_FOUND); // What etcd answers.
        };
    }

    private static TxnCondition condition(Compare compare) {
        KeyRange range = Keys.range(compare.getKey(), compare.getRangeEnd());
        Relation relation = switch (compare.getResult()) {
            case EQUAL -> Relation.EQUAL;
            case NOT_EQUAL -> Relation.NOT_EQUAL;
            case LESS -> Relation.LESS;
            case GREATER -> Relation.GREATER;
            case UNRECOGNIZED -> throw invalid("balsa: unknown compare result " + compare.getResultValue());
        };
        return switch (compare.getTarget()) {
            case VERSION -> new TxnCondition.CompareNumber(range, Target.VERSION, relation, compare.getVersion());
            case CREATE ->
                new TxnCondition.CompareNumber(range, Target.CREATE_REVISION, relation, compare.getCreateRevision());
            case MOD -> new TxnCondition.CompareNumber(range, Target.MOD_REVISION, relation, compare.getModRevision());
            case LEASE -> new TxnCondition.CompareNumber(range, Target.LEASE, relation, compare.getLease());
            case VALUE ->
                new TxnCondition.CompareValue(
                        range,
                        relation,
                        compare.getValue().asReadOnlyByteBuffer().slice());
            case UNRECOGNIZED -> throw invalid("balsa: unknown compare target " + compare.getTargetValue());
        };
    }

    private static RpcException invalid(String message) {
        return new RpcException(StatusCode.INVALID_ARGUMENT.error(message));
    }
}
