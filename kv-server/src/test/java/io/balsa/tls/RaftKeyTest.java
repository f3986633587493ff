package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.Test;

final class RaftKeyTest {
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";

    /** The public key is from OpenSSL's {@code kdf} and {@code pkey}. With another, releases could not form a cluster. */
    @Test
    void keyAndNameNeverChange() throws Exception {
        X509Certificate certificate = RaftKey.derive(TOKEN).certificate();
        assertThat(Base64.getEncoder().encodeToString(certificate.getPublicKey().getEncoded()))
                .isEqualTo("MCowBQYDK2VwAyEAdGQp31bXsT5i6wySgvjfvCSRjIVXV7zl50e4fHYeSbI=");
        assertThat(certificate.getIssuerX500Principal().getName()).isEqualTo("CN=Balsa operator token");
        assertThat(certificate.getNotAfter().toInstant()).isEqualTo(Instant.parse("9999-12-31T23:59:59Z"));
        certificate.verify(certificate.getPublicKey());
        assertThat(RaftKey.derive(TOKEN).authorities()).containsExactly(certificate);
    }
}
