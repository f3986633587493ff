package io.balsa.tls;

import static io.balsa.client.internal.pem.Der.BIT_STRING;
import static io.balsa.client.internal.pem.Der.GENERALIZED_TIME;
import static io.balsa.client.internal.pem.Der.INTEGER;
import static io.balsa.client.internal.pem.Der.SEQUENCE;
import static io.balsa.client.internal.pem.Der.UTC_TIME;
import static io.balsa.client.internal.pem.Der.element;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import javax.security.auth.x500.X500Principal;

/**
 * Derives the Raft port's key and self-signed certificate from the operator token (ADR 53). Servers of all releases
 * must get the same result.
 */
final class RaftKey {
    private static final String ALGORITHM = "Ed25519";
    private static final int SEED_BYTES = 32;
    private static final X500Principal NAME = new X500Principal("CN=Balsa operator token");

    /** The algorithm identifier of Ed25519, 1.3.101.112 (RFC 8410, section 3). */
    private static final byte[] ALGORITHM_ID = element(SEQUENCE, new byte[] {6, 3, 43, 101, 112});

    /** The end is the time that means "no expiry" (RFC 5280, 4.1.2.5). */
    private static final byte[] VALIDITY = element(
            SEQUENCE, element(UTC_TIME, ascii("000101000000Z")), element(GENERALIZED_TIME, ascii("99991231235959Z")));

    private RaftKey() {}

    /** Returns credentials that trust only their own certificate. */
    static TlsCredentials derive(String token) throws IOException {
        try {
            KeyPair pair = keyPair(KDF.getInstance("HKDF-SHA256")
                    .deriveData(HKDFParameterSpec.ofExtract()
                            .addIKM(ascii(token))
                            .thenExpand(ascii("balsa raft key"), SEED_BYTES)));
            List<X509Certificate> own = List.of(selfSigned(pair));
            return new TlsCredentials(pair.getPrivate(), own, own);
        } catch (GeneralSecurityException unsupported) {
            throw new IOException(
                    "this JVM cannot derive a key from --operator-token (" + unsupported.getMessage()
                            + "); use certificates with --tls-ca",
                    unsupported);
        }
    }

    /** Returns whether a certificate claims to be derived from a token, which proves nothing. */
    static boolean names(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(NAME);
    }

    /** Passes the seed as the generator's random bytes, because the JDK computes a public key nowhere else. */
    private static KeyPair keyPair(byte[] seed) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM, "SunEC");
        generator.initialize(NamedParameterSpec.ED25519, new SecureRandom() {
            private static final long serialVersionUID = 1L;

            @Override
            public void nextBytes(byte[] bytes) {
                System.arraycopy(seed, 0, bytes, 0, bytes.length);
            }
        });
        KeyPair pair = generator.generateKeyPair();
        if (!Arrays.equals(((EdECPrivateKey) pair.getPrivate()).getBytes().orElseThrow(), seed)) {
            throw new GeneralSecurityException("its key generator ignores the seed");
        }
        return pair;
    }

    /** Encodes an X.509 certificate of version 1 (RFC 5280, 4.1). */
    private static X509Certificate selfSigned(KeyPair pair) throws GeneralSecurityException {
        byte[] serial = element(INTEGER, new byte[] {1});
        byte[] name = NAME.getEncoded();
        byte[] body = element(
                SEQUENCE,
                serial,
                ALGORITHM_ID,
                name,
                VALIDITY,
                name,
                pair.getPublic().getEncoded());
        Signature signer = Signature.getInstance(ALGORITHM);
        signer.initSign(pair.getPrivate());
        signer.update(body);
        byte[] unusedBits = {0};
        byte[] certificate = element(SEQUENCE, body, ALGORITHM_ID, element(BIT_STRING, unusedBits, signer.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
