package io.balsa.port.etcd.kv;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnResult;
import io.balsa.node.Consistency;
import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.RefusalLog;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.LargeReads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves one Range request. It collects a small response, and hands a large one to a {@link StreamedRange}. A response that is not
 * sorted by key must fit into memory. If memory is short, the scan drops its items, waits for its turn among the {@link LargeReads},
 * and starts again. Owned by the call's event loop.
 */
final class RangeScan {
    /** The cache key for the number of keys that a range had at a revision. */
    record Counted(KeyRange range, long revision) {}

    /** A response in key order is streamed instead of collected if it needs more heap than this. */
    private static final int COLLECTED_BYTES_MAX = 4 << 20;

    /** The heap that an item and its message take, apart from the key and value. */
    private static final int ITEM_BYTES = 320;

    /**
     * The number of attempts to read a range at the current revision, if that revision keeps being compacted during the
     * read.
     */
    private static final int ATTEMPTS_MAX = 3;

    private final RangePages pages;
    private final RangeRead read;
    private final Budgets budgets;
    private final Map<Counted, Long> counts;
    private final long limit;
    private final LargeReads.Turn turn;

    private List<KeyValue> items = new ArrayList<>();
    private @Nullable StreamedRange streamed;
    private long scanned;
    private long matched;
    private long reservedBytes;
    private int attempts = 1;
    private boolean hasWaited;

    /**
     * Creates the scan. {@code counts} caches the number of keys after a page, so that the remaining keys are not
     * counted again for every page that Kubernetes requests.
     */
    RangeScan(RangePages pages, Budgets budgets, LargeReads queue, Map<Counted, Long> counts) {
        this.turn = queue.turnOf(pages.call);
        this.pages = pages;
        this.read = pages.read;
        this.budgets = budgets;
        this.counts = counts;
        this.limit = read.limit() == 0 ? Long.MAX_VALUE : read.limit();
    }

    void start(Consistency consistency) {
        pages.call.onClose(() -> {
            release();
            turn.end();
        });
        Key single = read.range().singleKey();
        if (single != null) {
            pages.first(new Query.Get(single), consistency, result -> {
                KeyValue found = ((QueryResult.One) result).keyValue();
                List<KeyValue> all = found == null ? List.of() : List.of(found);
                items = read.content() == RangeRead.Content.COUNT
                        ? List.of()
                        : pages.isFiltered() ? read.filterAndSort(all) : all;
                reply(all.size());
            });
        } else if (read.content() == RangeRead.Content.COUNT) {
            // Wrap the count in Query.At even for the current revision. A count at a fixed revision can continue after
            // the node applies more log entries, whereas a plain count would hold those entries up.
            Query count = new Query.Count(read.range(), Long.MAX_VALUE);
            pages.first(
                    read.revision() == 0 ? new Query.At(Query.At.NOW, count) : count,
                    consistency,
                    result -> reply(((QueryResult.Count) result).count()));
        } else {
            scan(consistency);
        }
    }

    private void scan(Consistency consistency) {
        // A burst of new reads keeps to small pages, because most of them will drop their first page and wait.
        boolean continuesList = !hasWaited
                && !budgets.memory().isScarce()
                && counts.containsKey(new Counted(read.range(), read.revision()));
        pages.first(continuesList ? pages.largeFirstPage(limit) : pages.page(null, limit), consistency, this::onPage);
    }

    private void startAgain() {
        release();
        if (attempts++ < ATTEMPTS_MAX) {
            rescan();
        } else {
            pages.failAsOutdated();
        }
    }

    private void awaitTurn() {
        release();
        hasWaited = true;
        turn.await(this::rescan);
    }

    private void rescan() {
        scanned = 0;
        matched = 0;
        // A stale read suffices: the first attempt already met the requested consistency, and this server's state has
        // only advanced since.
        scan(Consistency.STALE);
    }

    private void onPage(QueryResult result) {
        if (!pages.call.isOpen()) {
            return;
        }
        QueryResult.Page page = (QueryResult.Page) result;
        List<KeyValue> matching = pages.matching(page);
        long wanted = pages.isInScanOrder() ? Math.max(0, limit - matched) : Long.MAX_VALUE;
        scanned += page.items().size();
        matched += matching.size();
        byte[] last = page.last();
        if (!tryAdd(matching.subList(0, (int) Math.min(wanted, matching.size())), last == null)) {
            awaitTurn();
        } else if (last == null) {
            reply(scanned);
        } else if (pages.isInScanOrder() && !pages.isFiltered() && scanned == limit) {
            countRest(last);
        } else {
            pages.following(pages.page(last, limit - scanned), this::onPage, this::startAgain);
        }
    }

    /** Adds items to the response, or returns false if the scan must wait for its turn. */
    private boolean tryAdd(List<KeyValue> more, boolean isLast) {
        if (streamed != null) {
            streamed.measure(more);
            return true;
        }
        items.addAll(more);
        if (hasWaited && pages.isInScanOrder() && !items.isEmpty()) {
            return tryStream(); // A streamed response never has to wait again.
        }
        if (isLast) {
            return true; // The last page needs no memory reservation, because the response is encoded immediately.
        }
        long bytes = reservedBytes + bytesOf(more);
        if (!pages.isInScanOrder()) {
            return tryCollectForSorting(bytes);
        }
        return (bytes <= COLLECTED_BYTES_MAX && tryReserve(bytes)) || tryStream();
    }

    private boolean tryStream() {
        if (!turn.tryStart()) {
            return false;
        }
        List<KeyValue> collected = items;
        release();
        streamed = new StreamedRange(pages, budgets);
        streamed.measure(collected);
        return true;
    }

    private boolean tryCollectForSorting(long collectedBytes) {
        long bytes = collectedBytes;
        if (items.size() / 2 > limit) {
            items = new ArrayList<>(read.filterAndSort(items).subList(0, (int) limit));
            bytes = bytesOf(items);
        }
        long bytesMax = budgets.memory().collectedBytesMax();
        if (bytes > bytesMax) {
            String refusal = "a range that is not sorted by key must fit into " + (bytesMax >> 20) + " MiB of memory";
            budgets.refusals().warn("refused a call on the etcd port: " + refusal, RefusalLog.RAISE_HEAP);
            throw new RpcException(StatusCode.RESOURCE_EXHAUSTED.error(
                    "balsa: " + refusal + "; set a limit, or " + RefusalLog.RAISE_HEAP));
        }
        return tryReserve(bytes);
    }

    private static long bytesOf(List<KeyValue> items) {
        return items.stream()
                .mapToLong(
                        item -> ITEM_BYTES + item.key().length() + item.value().remaining())
                .sum();
    }

    /** Changes the memory reserved for the collected items to {@code bytes}. Returns false if that does not fit. */
    private boolean tryReserve(long bytes) {
        if (bytes <= reservedBytes) {
            budgets.memory().releaseCollected(reservedBytes - bytes);
        } else if (!budgets.memory().tryCollect((int) (bytes - reservedBytes))) {
            return false;
        }
        reservedBytes = bytes;
        return true;
    }

    private void release() {
        if (reservedBytes > 0) {
            budgets.memory().releaseCollected(reservedBytes);
            reservedBytes = 0;
        }
        items = new ArrayList<>();
        streamed = null;
    }

    private void countRest(byte[] last) {
        KeyRange rest = pages.isReversed()
                ? new KeyRange(read.range().start(), last)
                : new KeyRange(
                        Arrays.copyOf(last, last.length + 1), read.range().end());
        LongConsumer next = count -> {
            counts.put(new Counted(rest, pages.revision()), count);
            matched += count;
            reply(scanned + count);
        };
        Long known = counts.remove(new Counted(read.range(), pages.revision()));
        if (known != null) {
            next.accept(known - scanned);
        } else {
            pages.following(
                    new Query.Count(rest, Long.MAX_VALUE),
                    result -> next.accept(((QueryResult.Count) result).count()),
                    this::startAgain);
        }
    }

    private void reply(long count) {
        boolean more = matched > limit;
        if (streamed != null) {
            streamed.send(count, more);
            return;
        }
        List<KeyValue> result = pages.isInScanOrder() ? items : read.filterAndSort(items);
        if (result.size() > limit) {
            result = result.subList(0, (int) limit);
        }
        if (read.content() == RangeRead.Content.KEYS) {
            result = result.stream().map(KeyValue::withoutValue).toList();
        }
        if (!pages.call.tryReply(TxnResponses.range(pages.header(), new TxnResult.Range(count, more, result)))) {
            awaitTurn();
        }
    }
}
