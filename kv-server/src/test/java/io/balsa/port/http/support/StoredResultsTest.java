package io.balsa.port.http.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.IdempotencyKey;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.write.ServerFeatures;
import io.balsa.client.internal.write.WriteFate;
import io.balsa.client.internal.write.WriteSessions;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.port.http.server.Problem;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The Java client must know which rejections the servers store as the result of all attempts with one idempotency key. */
final class StoredResultsTest {
    /** The state machine stores every other rejection. */
    private static final Set<Class<?>> NOT_STORED = Set.of(
            Outcome.Denied.class,
            Outcome.Forgotten.class,
            Outcome.IdempotencyKeyReused.class,
            Outcome.NoWaiter.class,
            Outcome.SteppingDown.class,
            Outcome.FutureRevision.class, // Its commands have no key.
            Outcome.Invalid.class); // It is stored, but a malformed request gets the same code.

    private static final Map<Class<?>, Object> SAMPLES = Map.of(
            long.class,
            1L,
            int.class,
            1,
            boolean.class,
            true,
            String.class,
            "text",
            Key.class,
            Key.of("k"),
            ByteBuffer.class,
            ByteBuffer.allocate(0));

    @Test
    void rejectionAfterALostResponseIsDefiniteExactlyIfItIsStored() throws ReflectiveOperationException {
        int rejections = 0;
        for (Class<?> type : Outcome.class.getPermittedSubclasses()) {
            Constructor<?> canonical = type.getDeclaredConstructors()[0];
            if (!SAMPLES.keySet()
                    .containsAll(
                            Set.copyOf(Stream.of(canonical.getParameterTypes()).toList()))) {
                continue; // Only the outcomes of applied commands have other components.
            }
            Object[] components =
                    Stream.of(canonical.getParameterTypes()).map(SAMPLES::get).toArray();
            Problem problem = Problems.of((Outcome) canonical.newInstance(components));
            if (problem != null) {
                rejections++;
                assertThat(isDefinite("put", problem.code()))
                        .as(type.getSimpleName())
                        .isEqualTo(!NOT_STORED.contains(type));
            }
        }
        assertThat(rejections).isGreaterThanOrEqualTo(15);
    }

    /** The first attempt may have been granted a lease, which has ended since. */
    @Test
    void missingLeaseProvesNothingAboutItsGrant() {
        Problem.Code missing = Problems.leaseNotFound(1).code();
        assertThat(isDefinite("lock", missing)).isFalse();
        assertThat(isDefinite("lease", missing)).isFalse();
        assertThat(isDefinite("endLease", missing)).isTrue();
    }

    private static boolean isDefinite(String verb, Problem.Code code) {
        var request = new HttpTransport.Request("POST", "/v1/kv/k", Map.of(), HttpTransport.Request.NO_BODY);
        WriteFate fate = new WriteFate(
                new Operation<>(verb, null, false, false, () -> request, null, reply -> ""),
                new IdempotencyKey("key", () -> 1),
                false,
                new WriteSessions(new ServerFeatures(() -> 0)));
        Endpoint server = Endpoint.parse("http://server:1");
        var _ = fate.begin(server);
        var unusedToo = fate.onFailure(new TransportException("closed", true, null));
        String document =
                "{\"status\":%d,\"code\":\"%s\",\"outcome\":\"not_applied\"}".formatted(code.status(), code.text());
        var reply = new HttpTransport.Reply(code.status(), "", "", document.getBytes(StandardCharsets.UTF_8));
        var verdict = fate.onResponse(fate.begin(server), reply, io.balsa.client.internal.protocol.Outcome.of(reply));
        assertThat(verdict.code()).isEqualTo(code.text());
        return !fate.maybeApplied();
    }
}
