package io.balsa.port.etcd.kv;

import io.balsa.etcd.proto.DeleteRangeResponse;
import io.balsa.etcd.proto.PutResponse;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.ResponseHeader;
import io.balsa.etcd.proto.ResponseOp;
import io.balsa.etcd.proto.TxnResponse;
import io.balsa.kv.Command;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.port.etcd.support.Keys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the response to one transaction. As in etcd, each operation's header has the revision at that point of the transaction. */
final class TxnResponses {
    private final long finalRevision;
    private long revision;

    private TxnResponses(long firstRevision, long finalRevision) {
        this.revision = firstRevision;
        this.finalRevision = finalRevision;
    }

    static TxnResponse of(Command.Txn txn, Outcome.Transacted outcome, ResponseHeader header) {
        TxnResult.Nested whole = new TxnResult.Nested(outcome.succeeded(), outcome.results());
        long first = outcome.revision() - (changes(new TxnOperation.Nested(txn), whole) ? 1 : 0);
        return new TxnResponses(first, outcome.revision())
                .txn(txn, whole)
                .setHeader(header)
                .build();
    }

    private static boolean changes(TxnOperation operation, TxnResult result) {
        if (operation instanceof TxnOperation.Nested nested && result instanceof TxnResult.Nested inner) {
            List<TxnOperation> branch = branch(nested.txn(), inner);
            for (int i = 0; i < branch.size(); i++) {
                if (changes(branch.get(i), inner.results().get(i))) {
                    return true;
                }
            }
            return false;
        }
        return result instanceof TxnResult.Updated
                || (operation instanceof TxnOperation.DeleteRange && ((TxnResult.Range) result).count() > 0);
    }

    private static List<TxnOperation> branch(Command.Txn txn, TxnResult.Nested result) {
        return result.succeeded() ? txn.then() : txn.otherwise();
    }

    private TxnResponse.Builder txn(Command.Txn txn, TxnResult.Nested result) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(result.succeeded());
        List<TxnOperation> branch = branch(txn, result);
        for (int i = 0; i < branch.size(); i++) {
            response.addResponses(operation(branch.get(i), result.results().get(i)));
        }
        return response;
    }

    private ResponseOp.Builder operation(TxnOperation operation, TxnResult result) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        if (operation instanceof TxnOperation.Nested nested) {
            return response.setResponseTxn(
                    txn(nested.txn(), (TxnResult.Nested) result).setHeader(ResponseHeader.getDefaultInstance()));
        }
        if (changes(operation, result)) {
            revision = finalRevision;
        }
        ResponseHeader header =
                ResponseHeader.newBuilder().setRevision(revision).build();
        if (result instanceof TxnResult.Updated updated) {
            return response.setResponsePut(put(header, updated.previous()));
        }
        TxnResult.Range range = (TxnResult.Range) result;
        return operation instanceof TxnOperation.DeleteRange
                ? response.setResponseDeleteRange(delete(header, range.count(), range.items()))
                : response.setResponseRange(range(header, range));
    }

    static PutResponse put(ResponseHeader header, @Nullable KeyValue previous) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        return (previous == null ? response : response.setPrevKv(Keys.message(previous))).build();
    }

    static DeleteRangeResponse delete(ResponseHeader header, long deleted, List<KeyValue> previous) {
        DeleteRangeResponse.Builder response =
                DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(deleted);
        previous.forEach(item -> response.addPrevKvs(Keys.message(item)));
        return response.build();
    }

    static RangeResponse range(ResponseHeader header, TxnResult.Range range) {
        RangeResponse.Builder response = RangeResponse.newBuilder()
                .setHeader(header)
                .setCount(range.count())
                .setMore(range.more());
        range.items().forEach(item -> response.addKvs(Keys.message(item)));
        return response.build();
    }
}
