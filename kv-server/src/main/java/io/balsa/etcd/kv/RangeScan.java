package io.balsa.etcd.kv;

import io.balsa.admission.ResponseMemory;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.rpc.Call;
import io.balsa.etcd.rpc.Errors;
import io.balsa.etcd.rpc.RpcException;
import io.balsa.etcd.rpc.StatusCode;
import io.balsa.etcd.support.EtcdNode;
import io.balsa.etcd.support.Failures;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnResult;
import io.balsa.node.Consistency;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves one Range request, in pages that are all read at one revision. Owned by the call's event loop. */
final class RangeScan {
    /** Identifies the number of keys that a range had at a revision. */
    record Counted(KeyRange range, long revision) {}

    private static final int PAGE_KEYS = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    /** The heap that an item and its message take, apart from the key and value. */
    private static final int ITEM_BYTES = 320;

    private final EtcdNode node;
    private final ResponseMemory memory;
    private final Map<Counted, Long> counts;
    private final Call<RangeResponse> call;
    private final RangeRead read;

    /** Whether the first keys in scan order are the result, so that the scan can stop at the limit. */
    private final boolean stopsAtLimit;

    private List<KeyValue> items = new ArrayList<>();
    private long scanned;
    private long reservedBytes;

    /** The store's revision at the first read; 0 before it. */
    private long storeRevision;

    /** @param counts remembers the size of the rest of a range, which Kubernetes asks for next; each page would count it again */
    RangeScan(
            EtcdNode node, ResponseMemory memory, Map<Counted, Long> counts, Call<RangeResponse> call, RangeRead read) {
        this.node = node;
        this.memory = memory;
        this.counts = counts;
        this.call = call;
        this.read = read;
        this.stopsAtLimit = read.order() == RangeRead.Order.KEY
                && read.modified().equals(RangeRead.Revisions.ALL)
                && read.created().equals(RangeRead.Revisions.ALL);
    }

    void start(Consistency consistency) {
        Key single = read.range().singleKey();
        if (single != null) {
            first(new Query.Get(single), consistency, result -> {
                KeyValue found = ((QueryResult.One) result).keyValue();
                List<KeyValue> all = found == null ? List.of() : List.of(found);
                items = read.content() == RangeRead.Content.COUNT ? List.of() : all;
                reply(all.size());
            });
        } else if (read.content() == RangeRead.Content.COUNT) {
            // Pinned even to the current revision: only a count of the past lets entries be applied while it runs.
            Query count = new Query.Count(read.range(), Long.MAX_VALUE);
            first(
                    read.revision() == 0 ? new Query.At(Query.At.NOW, count) : count,
                    consistency,
                    result -> reply(((QueryResult.Count) result).count()));
        } else {
            call.onClose(() -> reserve(0));
            first(page(null), consistency, this::onPage);
        }
    }

    private void first(Query query, Consistency consistency, Consumer<QueryResult> next) {
        node.read(call, read.revision() == 0 ? query : new Query.At(read.revision(), query), consistency, result -> {
            if (consistency == Consistency.STALE && result.revision() < node.writtenRevision()) {
                first(
                        query,
                        Consistency.LINEARIZABLE,
                        next); // In etcd, a member has applied the writes that it acknowledged.
            } else {
                storeRevision = result.revision();
                next.accept(unwrapped(result));
            }
        });
    }

    private void following(Query query, Consumer<QueryResult> next) {
        if (call.isOpen()) {
            node.read(
                    call, new Query.At(revision(), query), Consistency.STALE, result -> next.accept(unwrapped(result)));
        }
    }

    private static QueryResult unwrapped(QueryResult result) {
        if (result instanceof QueryResult.NoHistory missing) {
            throw new RpcException(Failures.error(missing));
        }
        return result instanceof QueryResult.At past ? past.result() : result;
    }

    private long revision() {
        return read.revision() == 0 ? storeRevision : read.revision();
    }

    private Query page(byte @Nullable [] after) {
        long wanted = stopsAtLimit && read.limit() > 0 ? read.limit() - scanned : PAGE_KEYS;
        boolean keysOnly = read.content() == RangeRead.Content.KEYS && read.order() != RangeRead.Order.VALUE;
        return new Query.Page(
                read.range(), after, (int) Math.min(wanted, PAGE_KEYS), PAGE_BYTES, keysOnly, isReversed(), null, 0);
    }

    private boolean isReversed() {
        return stopsAtLimit && read.descending();
    }

    private void onPage(QueryResult result) {
        if (!call.isOpen()) {
            return;
        }
        QueryResult.Page page = (QueryResult.Page) result;
        scanned += page.items().size();
        items.addAll(page.items());
        byte[] last = page.last();
        if (last == null) {
            reply(scanned);
            return;
        }
        long bytes = reservedBytes + bytesOf(page.items());
        if (!stopsAtLimit && read.limit() > 0 && items.size() / 2 > read.limit()) {
            List<KeyValue> best = read.arrange(items);
            items = new ArrayList<>(best.subList(0, (int) Math.min(best.size(), read.limit() + 1)));
            bytes = bytesOf(items);
        }
        reserve(bytes);
        if (stopsAtLimit && scanned == read.limit()) {
            countRest(last);
        } else {
            following(page(last), this::onPage);
        }
    }

    private static long bytesOf(List<KeyValue> items) {
        return items.stream()
                .mapToLong(
                        item -> ITEM_BYTES + item.key().length() + item.value().remaining())
                .sum();
    }

    /** Sets the response memory that this scan holds. */
    private void reserve(long bytes) {
        if (bytes <= reservedBytes) {
            memory.releaseCollected(reservedBytes - bytes);
        } else if (!memory.tryCollect((int) (bytes - reservedBytes))) {
            throw new RpcException(
                    bytes < memory.collectedBytesMax() / 2
                            ? Errors.TOO_MANY_REQUESTS
                            : StatusCode.RESOURCE_EXHAUSTED.error(
                                    "balsa: the range does not fit into the " + (memory.collectedBytesMax() >> 20)
                                            + " MiB of memory for responses; set a limit, or raise BALSA_HEAP"));
        }
        reservedBytes = bytes;
    }

    private void countRest(byte[] last) {
        KeyRange rest = isReversed()
                ? new KeyRange(read.range().start(), last)
                : new KeyRange(
                        Arrays.copyOf(last, last.length + 1), read.range().end());
        Consumer<Long> next = count -> {
            counts.put(new Counted(rest, revision()), count);
            reply(scanned + count);
        };
        Long known = counts.remove(new Counted(read.range(), revision()));
        if (known != null) {
            next.accept(known - scanned);
        } else {
            following(
                    new Query.Count(rest, Long.MAX_VALUE), result -> next.accept(((QueryResult.Count) result).count()));
        }
    }

    private void reply(long count) {
        List<KeyValue> result = stopsAtLimit ? items : read.arrange(items);
        boolean more = read.content() != RangeRead.Content.COUNT
                && read.limit() > 0
                && (stopsAtLimit ? count : result.size()) > read.limit();
        if (more) {
            result = result.subList(0, (int) read.limit());
        }
        if (read.content() == RangeRead.Content.KEYS) {
            result = result.stream().map(KeyValue::withoutValue).toList();
        }
        call.reply(TxnResponses.range(node.header(storeRevision), new TxnResult.Range(count, more, result)));
    }
}
