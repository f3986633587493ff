package io.balsa.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** A handshake that did not succeed; its message is for operators. */
public final class HandshakeFailure extends IOException {
    private static final long serialVersionUID = 1L;

    private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w+)");

    /** What an end says that does not like the certificate of this one. */
    private static final Pattern OF_CERTIFICATES =
            Pattern.compile("bad_certificate|unknown_ca|(unsupported_)?certificate_?\\w*");

    /**
     * What the JDK makes of an alert in plain text: so curl and others say in TLS 1.3 that they do not trust a certificate, and the JDK tries to
     * decrypt it.
     */
    private static final String PLAIN_ALERT = "Insufficient buffer remaining for AEAD cipher fragment (2)";

    private final boolean late;

    HandshakeFailure(Throwable cause) {
        super(reason(cause), cause);
        late = cause instanceof SslHandshakeTimeoutException;
    }

    /** Nothing came in time, which says nothing of what the other end speaks. */
    public boolean isLate() {
        return late;
    }

    /** Why a connection with TLS came to its end, in a few words. */
    public static String reason(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException refused) {
                return String.valueOf(refused.getMessage());
            }
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SslHandshakeTimeoutException) {
                return "the TLS handshake timed out";
            }
            if (cause instanceof NotSslRecordException) {
                return "the peer uses plain text, not TLS";
            }
            if (cause instanceof SSLException) {
                return reason((SSLException) cause);
            }
        }
        return "the peer closed the connection during the TLS handshake";
    }

    private static String reason(SSLException failure) {
        String message = String.valueOf(failure.getMessage());
        Matcher alert = ALERT.matcher(message);
        if (alert.find()) {
            return OF_CERTIFICATES.matcher(alert.group(1)).matches()
                    ? "the peer rejected this server's certificate (" + alert.group(1) + ")"
                    : "the peer aborted the TLS handshake (" + alert.group(1) + ")";
        }
        // Newer JDKs put the alert that they send in front of it, in brackets.
        if (message.contains(PLAIN_ALERT)) {
            return "the peer aborted the TLS handshake; it timed out or does not trust this server's certificate";
        }
        return message.endsWith("Empty client certificate chain")
                ? "the peer presented no certificate"
                : "TLS: " + message;
    }
}
