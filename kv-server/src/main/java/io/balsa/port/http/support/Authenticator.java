package io.balsa.port.http.support;

import io.balsa.kv.Credential;
import io.balsa.node.Node;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.tls.PeerCertificate;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Identifies the caller of a request by its bearer token, or else by its client certificate. */
public final class Authenticator {
    private static final String SCHEME = "bearer ";

    private final Node node;

    /** Caches the last header and its credential, because most requests repeat the previous token. */
    private @Nullable String lastAuthorization;

    private Credential lastCredential = Credential.ANONYMOUS;

    Authenticator(Node node) {
        this.node = node;
    }

    /** Returns the caller's credential. Throws {@link Refused} if {@code Authorization} is not a bearer token. */
    public Credential credential(Exchange exchange) {
        String authorization = exchange.head().authorization();
        if (authorization == null) {
            PeerCertificate certificate = exchange.clientCertificate();
            String user = certificate == null ? null : certificate.user();
            return user == null ? Credential.ANONYMOUS : Credential.ofCertificate(user);
        }
        if (!authorization.equals(lastAuthorization)) {
            if (!authorization.toLowerCase(Locale.ROOT).startsWith(SCHEME)) {
                throw new Refused(Problem.badRequest("the Authorization header must have the form 'Bearer TOKEN'"));
            }
            lastCredential =
                    Tokens.credential(authorization.substring(SCHEME.length()).strip());
            lastAuthorization = authorization;
        }
        return node.access().hasExpired(lastCredential, System::currentTimeMillis)
                ? Credential.ANONYMOUS
                : lastCredential;
    }
}
