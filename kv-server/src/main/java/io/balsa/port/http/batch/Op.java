package io.balsa.port.http.batch;

import static io.balsa.port.http.batch.Member.ENCODING;
import static io.balsa.port.http.batch.Member.FENCE;
import static io.balsa.port.http.batch.Member.IDEMPOTENCY_KEY;
import static io.balsa.port.http.batch.Member.IF_MATCH;
import static io.balsa.port.http.batch.Member.IF_NONE_MATCH;
import static io.balsa.port.http.batch.Member.KEY;
import static io.balsa.port.http.batch.Member.LEASE;
import static io.balsa.port.http.batch.Member.NAME;
import static io.balsa.port.http.batch.Member.PREFIX;
import static io.balsa.port.http.batch.Member.QUEUE;
import static io.balsa.port.http.batch.Member.TTL;
import static io.balsa.port.http.batch.Member.VALUE;
import static io.balsa.port.http.batch.Member.WRITE_ID;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The types of operations in a batch, with the members that each requires, and those that it also accepts. */
@SuppressWarnings("ImmutableEnumChecker") // Its collections are never changed.
enum Op {
    PUT(List.of(KEY, VALUE), ENCODING, IF_MATCH, IF_NONE_MATCH, TTL, LEASE, FENCE, IDEMPOTENCY_KEY, WRITE_ID),
    GET(List.of(KEY), IF_MATCH, IF_NONE_MATCH),
    DELETE(List.of(KEY), IF_MATCH, FENCE, IDEMPOTENCY_KEY, WRITE_ID),
    APPEND(List.of(PREFIX, VALUE), ENCODING, TTL, LEASE, FENCE, IDEMPOTENCY_KEY, WRITE_ID),
    TXN(List.of(Member.TXN), FENCE, IDEMPOTENCY_KEY, WRITE_ID),
    GRANT(List.of(TTL), IDEMPOTENCY_KEY),
    KEEPALIVE(List.of(LEASE)),
    REVOKE(List.of(LEASE), IDEMPOTENCY_KEY),
    LOCK(List.of(NAME, TTL), VALUE, QUEUE, IDEMPOTENCY_KEY),
    UNLOCK(List.of(FENCE), IDEMPOTENCY_KEY);

    static final String NAMES =
            Arrays.stream(values()).map(op -> '"' + op.text + '"').collect(Collectors.joining(", "));

    private static final Map<String, Op> BY_NAME =
            Arrays.stream(values()).collect(Collectors.toMap(op -> op.text, op -> op));

    private final String text = name().toLowerCase(Locale.ROOT);
    private final List<Member> required;
    private final Set<Member> accepted;

    Op(List<Member> required, Member... optional) {
        this.required = required;
        this.accepted = EnumSet.of(Member.OP, optional);
        accepted.addAll(required);
    }

    static @Nullable Op named(String name) {
        return BY_NAME.get(name);
    }

    /** Returns an error message if one of the given members is not allowed, or another is missing; otherwise null. */
    @Nullable
    String check(Set<Member> given) {
        for (Member member : required) {
            if (!given.contains(member)) {
                return describe() + " requires '" + member.text + "'";
            }
        }
        for (Member member : given) {
            if (!accepted.contains(member)) {
                return describe() + " does not accept '" + member.text + "'";
            }
        }
        return null;
    }

    private String describe() {
        return (this == APPEND || this == UNLOCK ? "an " : "a ") + text;
    }
}
