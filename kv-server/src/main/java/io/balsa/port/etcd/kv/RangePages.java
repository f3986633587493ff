package io.balsa.port.etcd.kv;

import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.ResponseHeader;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RangeRead;
import io.balsa.node.Consistency;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.Failures;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the pages of one Range request, all at one revision. Owned by the call's event loop. */
final class RangePages {
    private static final int PAGE_KEYS = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    /** Holds the 500 objects of a typical page of a Kubernetes list. */
    private static final int LARGE_PAGE_BYTES = 3 << 20;

    final RangeRead read;
    final Call<RangeResponse> call;

    private final EtcdNode node;

    /** The store's revision at the first read; 0 before it. */
    private long storeRevision;

    RangePages(EtcdNode node, Call<RangeResponse> call, RangeRead read) {
        this.node = node;
        this.call = call;
        this.read = read;
    }

    /** Runs the first query of the request, which fixes the revision for all later ones. */
    void first(Query query, Consistency consistency, Consumer<QueryResult> next) {
        node.read(call, read.revision() == 0 ? query : new Query.At(read.revision(), query), consistency, result -> {
            if (consistency == Consistency.STALE && result.revision() < node.writtenRevision()) {
                // This server lags. Read linearizably, because an etcd client expects a member to show the writes that
                // it acknowledged.
                first(query, Consistency.LINEARIZABLE, next);
            } else {
                storeRevision = result.revision();
                next.accept(unwrapped(result));
            }
        });
    }

    /**
     * Runs a query at the same revision as the request's first query. Does nothing if the call has ended.
     *
     * @param onCompacted runs instead of {@code next} if that revision has been compacted since. If the client
     *     specified the revision, the call fails instead
     */
    void following(Query query, Consumer<QueryResult> next, Runnable onCompacted) {
        if (!call.isOpen()) {
            return;
        }
        node.read(call, new Query.At(revision(), query), Consistency.STALE, result -> {
            if (!call.isOpen()) {
                return;
            }
            if (result instanceof QueryResult.NoHistory && read.revision() == 0) {
                onCompacted.run();
            } else {
                next.accept(unwrapped(result));
            }
        });
    }

    private static QueryResult unwrapped(QueryResult result) {
        if (result instanceof QueryResult.NoHistory missing) {
            throw new RpcException(Failures.error(missing));
        }
        return result instanceof QueryResult.At past ? past.result() : result;
    }

    /**
     * Fails the call because the revision being read was compacted between two pages. The status is UNAVAILABLE, so
     * that clients retry.
     */
    void failAsOutdated() {
        call.fail(StatusCode.UNAVAILABLE.error("balsa: history was compacted while the range was read; retry"));
    }

    long revision() {
        return read.revision() == 0 ? storeRevision : read.revision();
    }

    ResponseHeader header() {
        return node.header(storeRevision);
    }

    /** Returns whether the response has the keys in the order of the scan. */
    boolean isInScanOrder() {
        return read.order() == RangeRead.Order.KEY;
    }

    boolean isReversed() {
        return isInScanOrder() && read.descending();
    }

    boolean isFiltered() {
        return !read.modified().equals(RangeRead.Revisions.ALL)
                || !read.created().equals(RangeRead.Revisions.ALL);
    }

    /**
     * Returns the query for the page that follows the key {@code after}. The caller needs at most {@code wanted} more
     * keys.
     */
    Query page(byte @Nullable [] after, long wanted) {
        return page(after, wanted, PAGE_BYTES);
    }

    /** Returns the query for a larger first page. It saves reads, each of which would wait behind the queued writes. */
    Query largeFirstPage(long wanted) {
        return page(null, wanted, LARGE_PAGE_BYTES);
    }

    private Query page(byte @Nullable [] after, long wanted, int bytesMax) {

        int keys = isInScanOrder() && !isFiltered() ? (int) Math.min(wanted, PAGE_KEYS) : PAGE_KEYS;
        boolean keysOnly = read.content() == RangeRead.Content.KEYS && read.order() != RangeRead.Order.VALUE;
        return new Query.Page(read.range(), after, keys, bytesMax, keysOnly, isReversed(), null, 0);
    }

    /** Returns the keys of a page that pass the request's filters. */
    List<KeyValue> matching(QueryResult.Page page) {
        return isFiltered() ? read.filterAndSort(page.items()) : page.items();
    }
}
