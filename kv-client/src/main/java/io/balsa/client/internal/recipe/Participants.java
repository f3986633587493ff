package io.balsa.client.internal.recipe;

import io.balsa.client.Key;
import io.balsa.client.KeyCount;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Page;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.protocol.TxnComparison;
import io.balsa.client.internal.request.ConsistentListing;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.request.TxnCalls;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Utf8;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The keys that represent a semaphore's permits, a barrier's parties or a read-write lock's readers. Each key is a
 * prefix followed by a zero-padded revision. Its value is the {@code count} that its writer was configured with.
 *
 * @param recipe describes the recipe in messages
 * @param unit {@code permits}, {@code parties} or {@code readers}, for messages
 */
public record Participants(String recipe, String prefix, int count, String unit) {
    private static final int PAGE_SIZE_MAX = 1_000;

    /** Returns the keys of all participants, oldest first. */
    List<KeyValue> list(Waiter waiter) {
        List<KeyValue> all = new ArrayList<>();
        String cursor = null;
        do {
            Page page = page(waiter, query().withPageSize(PAGE_SIZE_MAX).from(cursor));
            all.addAll(page.items());
            cursor = page.cursor();
        } while (cursor != null);
        return all;
    }

    /** Returns the keys of all participants at one revision, oldest first, without waiting for the end of an outage. */
    Stream<KeyValue> snapshot(Calls calls, CallOptions options) {
        return new ConsistentListing(calls, query(), options, null, ConsistentListing.defaultBytesMax())
                .read()
                .entries()
                .filter(this::isParticipant);
    }

    /**
     * Returns whether one page shows that {@link #areIncomplete} counts no key of another name. Throws if {@link #checkCount}
     * fails.
     */
    boolean areCountedExactly(Waiter waiter) {
        Page all = waiter.call(KeyCalls.page(query().withPageSize(PAGE_SIZE_MAX), waiter.linearizable()));
        List<KeyValue> own = all.items().stream().filter(this::isParticipant).toList();
        checkCount(own);
        return !all.more() && own.size() == all.items().size();
    }

    /** Returns whether there are at least {@code count} participants. Throws if {@link #checkCount} fails. */
    boolean areComplete(Waiter waiter) {
        Page first = page(waiter, query());
        checkCount(first.items());
        if (!first.more() || first.items().size() >= count) {
            return first.items().size() >= count;
        }
        // Counting is cheaper than listing, but gives only an upper bound. The count for the name "a" may include keys
        // that belong to another name, such as "a/0".
        KeyCount atMost = waiter.call(KeyCalls.count(query(), waiter.linearizable()));
        return (atMost.capped() || atMost.keys() >= count) && list(waiter).size() >= count;
    }

    /**
     * Returns a query for the participants' keys. Each is the prefix followed by a zero-padded revision, so it
     * continues with "0". Requiring that digit excludes most other keys under the same prefix.
     */
    private ListQuery query() {
        return ListQuery.prefix(keyPrefix());
    }

    private String keyPrefix() {
        return prefix + "0";
    }

    /**
     * Returns the condition that there are fewer than {@code count} participants, which all agree on that number. The keys of
     * another name can make it fail.
     */
    TxnComparison areIncomplete() {
        return TxnComparison.count(keyPrefix(), count).comparing("<").withValue(value());
    }

    private Page page(Waiter waiter, ListQuery query) {
        Page page = waiter.call(KeyCalls.page(query, waiter.linearizable()));
        return new Page(page.items().stream().filter(this::isParticipant).toList(), page.cursor());
    }

    private boolean isParticipant(KeyValue item) {
        return item.key().toString().chars().skip(prefix.length()).allMatch(c -> c >= '0' && c <= '9');
    }

    /** Returns the zero-padded revision in a participant's key. */
    String id(Key key) {
        String text = key.toString();
        return text.substring(text.lastIndexOf('/') + 1);
    }

    Key add(Waiter waiter, CallOptions options) {
        return waiter.call(TxnCalls.append(Key.of(prefix), value(), options)).key();
    }

    byte[] value() {
        return Utf8.encode(String.valueOf(count), "count");
    }

    boolean agrees(KeyValue item) {
        return item.valueText().equals(String.valueOf(count));
    }

    /**
     * Throws if the oldest participant expects a different number of permits or parties. Of two clients that disagree,
     * only the later one fails.
     */
    void checkCount(List<KeyValue> items) {
        if (!items.isEmpty() && !agrees(items.getFirst())) {
            throw new NotAppliedException(
                    "count_mismatch",
                    recipe + ": the number of " + unit + " is " + count + " in this call, but other participants use "
                            + OneLine.of(items.getFirst().valueText()));
        }
    }
}
