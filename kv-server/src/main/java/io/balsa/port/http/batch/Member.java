package io.balsa.port.http.batch;

import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The fields of an operation in a batch, with their names in the JSON form and their tags in the binary form. */
enum Member {
    OP("op", 1),
    KEY("key", 2),
    VALUE("value", 3),
    ENCODING("encoding", -1),
    IF_MATCH("ifMatch", 4),
    IF_NONE_MATCH("ifNoneMatch", 5),
    IDEMPOTENCY_KEY("idempotencyKey", 6),
    TTL("ttl", 7),
    LEASE("lease", 8),
    FENCE("fence", 9),
    WRITE_ID("writeId", 10),
    PREFIX("prefix", 11),
    NAME("name", 12),
    TXN("txn", 13),
    QUEUE("queue", 14);

    private static final Map<String, Member> BY_NAME = index(member -> member.text);
    private static final Map<Integer, Member> BY_TAG = index(member -> member.tag);

    final String text;
    private final int tag;

    Member(String text, int tag) {
        this.text = text;
        this.tag = tag;
    }

    private static <K> Map<K, Member> index(Function<Member, K> key) {
        return Arrays.stream(values()).collect(Collectors.toMap(key, member -> member));
    }

    static @Nullable Member named(String name) {
        return BY_NAME.get(name);
    }

    static @Nullable Member tagged(int tag) {
        return BY_TAG.get(tag);
    }
}
