package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.RandomCommands;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Comparisons and range reads for {@link ModelStore}. They share no logic with the commands, and know no limits. */
final class ModelRanges {
    private ModelRanges() {}

    static List<KeyValue> within(KeyRange range, SortedMap<Key, KeyValue> keys) {
        String start = RandomCommands.latin(range.start());
        byte[] end = range.end();
        return keys.values().stream()
                .filter(item -> name(item).compareTo(start) >= 0)
                .filter(item -> end == null || name(item).compareTo(RandomCommands.latin(end)) < 0)
                .toList();
    }

    static boolean holds(TxnCondition condition, SortedMap<Key, KeyValue> keys) {
        if (condition instanceof TxnCondition.SingleKey ofKey) {
            return ofKey.holds(keys.get(ofKey.key()));
        }
        List<KeyValue> found = within(condition.range(), keys);
        if (condition instanceof TxnCondition.CompareCount count) {
            return relates(count.relation(), Long.compare(found.size(), count.operand()))
                    && (count.value() == null
                            || found.stream()
                                    .limit(count.operand() + 1)
                                    .allMatch(item -> item.value().equals(count.value())));
        }
        return found.isEmpty() ? compare(condition, null) : found.stream().allMatch(item -> compare(condition, item));
    }

    private static boolean compare(TxnCondition condition, @Nullable KeyValue item) {
        if (condition instanceof TxnCondition.CompareValue value) {
            return item != null && relates(value.relation(), text(item.value()).compareTo(text(value.operand())));
        }
        TxnCondition.CompareNumber number = (TxnCondition.CompareNumber) condition;
        long actual = item == null
                ? 0
                : switch (number.target()) {
                    case MOD_REVISION -> item.modRevision();
                    case CREATE_REVISION -> item.createRevision();
                    case VERSION -> item.version();
                    case LEASE -> item.lease();
                };
        return relates(number.relation(), Long.compare(actual, number.operand()));
    }

    private static boolean relates(TxnCondition.Relation relation, int sign) {
        return sign == 0
                ? relation == TxnCondition.Relation.EQUAL
                : relation == TxnCondition.Relation.NOT_EQUAL
                        || relation == (sign < 0 ? TxnCondition.Relation.LESS : TxnCondition.Relation.GREATER);
    }

    static TxnResult.Range read(RangeRead read, SortedMap<Key, KeyValue> keys) {
        List<KeyValue> all = within(read.range(), keys);
        List<KeyValue> items = new ArrayList<>(all);
        items.removeIf(item -> read.content() == RangeRead.Content.COUNT
                || isOutside(read.modified(), item.modRevision())
                || isOutside(read.created(), item.createRevision()));
        items.sort((a, b) -> read.descending() ? order(read, b, a) : order(read, a, b));
        long limit = read.limit() == 0 ? Long.MAX_VALUE : read.limit();
        return new TxnResult.Range(
                all.size(),
                items.size() > limit,
                items.stream()
                        .limit(limit)
                        .map(item -> read.content() == RangeRead.Content.KEYS ? item.withoutValue() : item)
                        .toList());
    }

    private static boolean isOutside(RangeRead.Revisions interval, long revision) {
        return revision < interval.min() || revision > interval.max();
    }

    private static int order(RangeRead read, KeyValue a, KeyValue b) {
        return switch (read.order()) {
            case KEY -> name(a).compareTo(name(b));
            case VERSION -> Long.compare(a.version(), b.version());
            case CREATE_REVISION -> Long.compare(a.createRevision(), b.createRevision());
            case MOD_REVISION -> Long.compare(a.modRevision(), b.modRevision());
            case VALUE -> text(a.value()).compareTo(text(b.value()));
        };
    }

    private static String name(KeyValue item) {
        return RandomCommands.latin(item.key().toBytes());
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
    }
}
