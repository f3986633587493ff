package io.balsa.port.etcd.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Access;
import io.balsa.kv.Credential;
import io.balsa.kv.Password;
import io.balsa.port.admission.auth.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class SessionsTest {
    private static final byte[] SECRET = "0123456789abcdef0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final Credential STORED = Tokens.credentialOfSecret(SECRET);
    private static final long IDLE_SECONDS_MAX = 300;
    private static final String PREFIX = "balsa.";

    private long seconds = 1_800_000_000;
    private Access access =
            Access.OFF.withToken(STORED, new Access.Token("app", Password.DETAILS, new Password.Salt(1, 2, 3)));
    private final Sessions issuer = server();
    private final String token = Objects.requireNonNull(issuer.issue("app", SECRET));

    private Sessions server() {
        return new Sessions(() -> access, () -> 1_000 * seconds, IDLE_SECONDS_MAX);
    }

    @Test
    void tokenIsIssuedOnlyForTheUsersSecret() {
        assertThat(issuer.issue("app", new byte[32])).isNull();
        assertThat(issuer.issue("other", SECRET)).isNull();
    }

    @Test
    void newTokenIsValidOnEveryServerForFiveMinutes() {
        seconds += IDLE_SECONDS_MAX;
        assertThat(server().use(token, false)).isEqualTo(STORED);
        seconds++;
        assertThat(server().use(token, false)).isNull();
        assertThat(issuer.use(token, false)).isNull();
    }

    @Test
    void tokenStaysValidWhileItIsUsed() {
        for (int i = 0; i < 10; i++) {
            seconds += IDLE_SECONDS_MAX;
            assertThat(issuer.use(Objects.requireNonNull(issuer.issue("app", SECRET)), false))
                    .isEqualTo(STORED);
            assertThat(issuer.use(token, false)).isEqualTo(STORED);
        }
        seconds += IDLE_SECONDS_MAX + 1;
        assertThat(issuer.use(token, false)).isNull();
        assertThat(issuer.use(token, false))
                .as("a rejected use does not renew it")
                .isNull();
    }

    @Test
    void acceptingAnExpiredTokenDoesNotReviveIt() {
        assertThat(issuer.use(token, false)).isEqualTo(STORED);
        seconds += IDLE_SECONDS_MAX + 1;
        for (Sessions server : List.of(issuer, server())) {
            assertThat(server.use(token, true)).isEqualTo(STORED);
            assertThat(server.use(token, false)).isNull();
        }
    }

    @Test
    void tokenExpiresWithItsEpoch() {
        assertThat(issuer.use(token, false)).isEqualTo(STORED);
        access = access.withAuthEnabled(true, false).withSessionEpoch(Access.SESSION_EPOCH_MAX);
        String next = Objects.requireNonNull(issuer.issue("app", SECRET));
        for (Sessions server : List.of(issuer, server())) {
            assertThat(server.use(token, false)).isNull();
            assertThat(server.use(token, true)).isEqualTo(STORED);
            assertThat(server.use(next, false)).isEqualTo(STORED);
        }
    }

    @Test
    void tokenContainsNeitherTheSecretNorItsStoredHash() {
        assertThat(latin(decoded())).doesNotContain(latin(SECRET), latin(STORED.sharedBytes()));
    }

    @Test
    void alteredOrTruncatedTokenIsRejected() {
        for (int i = 0; i < decoded().length; i++) {
            byte[] altered = decoded();
            altered[i]++;
            assertThat(issuer.use(PREFIX + Base64.getUrlEncoder().encodeToString(altered), true))
                    .as("byte %d", i)
                    .isNull();
        }
        for (int length = 0; length < token.length(); length++) {
            assertThat(issuer.use(token.substring(0, length), true)).isNull();
        }
        assertThat(issuer.use(PREFIX + "not base64", true)).isNull();
    }

    @Test
    void tokenOfARemovedPasswordIsRejected() {
        access = Access.OFF;
        assertThat(issuer.use(token, true)).isNull();
    }

    private byte[] decoded() {
        return Base64.getUrlDecoder().decode(token.substring(PREFIX.length()));
    }

    private static String latin(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
