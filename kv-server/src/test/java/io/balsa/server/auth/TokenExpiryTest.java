package io.balsa.server.auth;

import static io.balsa.server.auth.SteadyClock.GRACE_MILLIS;
import static io.balsa.server.auth.TokenExpiry.INTERVAL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Role;
import io.balsa.kv.TokenDetails;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.Reference;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.watch.MachineNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The deletion of expired tokens, with simulated clocks. */
final class TokenExpiryTest {
    private static final long START_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private static final long JUMP_MILLIS = Duration.ofDays(400).toMillis();
    private static final long MINUTE_MILLIS = 60_000;

    private final MachineNode node = new MachineNode(Reference.machine(), Runnable::run);
    private final TokenExpiry expiry = new TokenExpiry(node, entry -> {});
    private long uptimeMillis;

    @BeforeEach
    void createTokens() {
        node.becomeLeader();
        write(new AccessCommand.SetAuthEnabled(
                true, Tokens.credential("quarter"), details("quarter", Duration.ofDays(90))));
        write(new AccessCommand.PutToken(
                Tokens.credential("minute"), Role.OPERATOR, details("minute", Duration.ofMinutes(1))));
        write(new AccessCommand.PutToken(
                Tokens.credential("permanent"),
                Role.OPERATOR,
                new TokenDetails("permanent", START_MILLIS, TokenDetails.NEVER)));
    }

    private static TokenDetails details(String label, Duration ttl) {
        return new TokenDetails(label, START_MILLIS, START_MILLIS + ttl.toMillis());
    }

    private void write(AccessCommand command) {
        node.write(CommandCodec.encode(new Command.Authenticated(Credential.SERVER, command)), 1_000, result -> {});
    }

    /** Lets time pass while the wall clock is ahead by {@code errorMillis}, and returns the remaining tokens. */
    private List<String> run(long millis, long errorMillis) {
        for (long end = uptimeMillis + millis; uptimeMillis < end; uptimeMillis += INTERVAL_MILLIS) {
            expiry.deleteExpired(START_MILLIS + uptimeMillis + errorMillis, uptimeMillis);
        }
        return node.access().tokens().values().stream()
                .map(token -> token.details().label())
                .sorted()
                .toList();
    }

    @Test
    void tokenIsDeletedAsSoonAsItExpiresOnASteadyClock() {
        assertThat(run(MINUTE_MILLIS, 0)).contains("minute");
        assertThat(run(INTERVAL_MILLIS, 0)).containsExactly("permanent", "quarter");
    }

    @Test
    void shortJumpsDeleteNoTokenAndDoNotAddUp() {
        run(2 * GRACE_MILLIS, 0);
        for (int i = 0; i < 3; i++) {
            assertThat(run(GRACE_MILLIS, JUMP_MILLIS)).contains("quarter");
            assertThat(run(INTERVAL_MILLIS, 0)).contains("quarter");
        }
    }

    @Test
    void tokenIsDeletedAtItsTrueExpiryDuringAJump() {
        run(INTERVAL_MILLIS, 0);
        assertThat(run(MINUTE_MILLIS - INTERVAL_MILLIS, 30_000)).contains("minute");
        assertThat(run(INTERVAL_MILLIS, 30_000)).containsExactly("permanent", "quarter");
    }

    @Test
    void lastingJumpIsAcceptedAfterTheGracePeriod() {
        run(2 * GRACE_MILLIS, 0);
        assertThat(run(GRACE_MILLIS, JUMP_MILLIS)).contains("quarter");
        assertThat(run(INTERVAL_MILLIS, JUMP_MILLIS)).containsExactly("permanent");
    }

    @Test
    void aPauseOfTheProcessDoesNotCountAsGrace() {
        run(INTERVAL_MILLIS, 0);
        uptimeMillis += 2 * GRACE_MILLIS;
        assertThat(run(GRACE_MILLIS, JUMP_MILLIS)).contains("quarter");
    }

    @Test
    void clockThatIsWrongAtStartupDeletesNoToken() {
        assertThat(run(15_000, JUMP_MILLIS)).containsExactly("minute", "permanent", "quarter");
        assertThat(run(MINUTE_MILLIS, 0)).containsExactly("permanent", "quarter");
    }

    @Test
    void tokensThatExpiredBeforeStartupAreDeletedAfterTheGracePeriod() {
        assertThat(run(GRACE_MILLIS, JUMP_MILLIS)).hasSize(3);
        assertThat(run(INTERVAL_MILLIS, JUMP_MILLIS)).containsExactly("permanent");
    }
}
