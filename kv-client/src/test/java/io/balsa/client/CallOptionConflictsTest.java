package io.balsa.client;

import static io.balsa.client.CallOption.deadline;
import static io.balsa.client.CallOption.exactlyOnce;
import static io.balsa.client.CallOption.fence;
import static io.balsa.client.CallOption.idempotencyKey;
import static io.balsa.client.CallOption.lease;
import static io.balsa.client.CallOption.resolve;
import static io.balsa.client.CallOption.ttl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.request.MemberCalls;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** No option of a call silently cancels the guarantee of another. */
final class CallOptionConflictsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final CallOptions DEFAULTS =
            new CallOptions(Duration.ofSeconds(1), Consistency.LINEARIZABLE, null, null, null, () -> 0, true);

    @Test
    void secondFenceLifetimeOrIdempotencyKeyIsRejected() {
        assertRejected("one fencing token", () -> resolve(DEFAULTS, fence("a", 1), fence("b", 2)));
        assertRejected("one fencing token", () -> resolve(resolve(DEFAULTS, fence("a", 1)), fence("a", 2)));
        assertRejected("one TTL or lease", () -> resolve(DEFAULTS, lease(7), ttl(MINUTE)));
        assertRejected("one TTL or lease", () -> resolve(DEFAULTS, lease(7), lease(8)));
        assertRejected("one idempotency key", () -> resolve(DEFAULTS, idempotencyKey("a"), idempotencyKey("b")));
    }

    @Test
    void equalOptionsAndDeadlinesMayBeRepeated() {
        CallOptions options =
                resolve(DEFAULTS, fence("a", 1), deadline(Duration.ofSeconds(2)), fence("a", 1), deadline(MINUTE));

        assertThat(options.headers(Precondition.NONE)).containsEntry("If-Fence", "a=1");
        assertThat(options.deadline()).isEqualTo(MINUTE);
    }

    @Test
    void exactlyOnceKeepsTheCallersIdempotencyKey() {
        assertThat(resolve(DEFAULTS, idempotencyKey("mine"), exactlyOnce()).headers(Precondition.NONE))
                .containsEntry("Idempotency-Key", "mine");
    }

    @Test
    void writeThatCannotBeFencedRejectsAFence() {
        CallOptions fenced = resolve(DEFAULTS, fence("a", 1));
        List<ThrowingCallable> writes = List.of(
                () -> LeaseCalls.revoke(7, fenced),
                () -> MemberCalls.remove("n2", null, fenced),
                () -> MemberCalls.transfer("n2", fenced));

        writes.forEach(write -> assertRejected("does not accept a fencing token", write));
    }

    private static void assertRejected(String message, ThrowingCallable call) {
        assertThatIllegalArgumentException().isThrownBy(call).withMessageContaining(message);
    }
}
