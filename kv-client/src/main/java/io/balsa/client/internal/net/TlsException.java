package io.balsa.client.internal.net;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** A TLS failure that a retry on the same server would not fix. The server has not received the request. */
final class TlsException extends IOException {
    private static final long serialVersionUID = 1L;

    private static final String ALERT = "Received fatal alert: ";
    private static final Pattern ABOUT_CERTIFICATES = Pattern.compile(ALERT + "([a-z_]*certificate[a-z_]*|unknown_ca)");
    /** The TLS alerts with which servers report a missing client certificate. */
    private static final List<String> WANTS_CERTIFICATE =
            List.of("certificate_required", "bad_certificate", "handshake_failure");

    TlsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns whether the server rejected the client certificate or requires one. */
    boolean isAboutOwnCertificate() {
        for (Throwable cause = getCause(); cause != null; cause = cause.getCause()) {
            if (ABOUT_CERTIFICATES.matcher(String.valueOf(cause.getMessage())).find()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns a descriptive exception for a TLS failure, and any other failure unchanged.
     *
     * @param problem the reason why the client's TLS files could not be reloaded, or empty
     */
    static Throwable of(Throwable failure, String host, TlsSource source, String problem) {
        String why = null;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String describe = describe(cause, host, source);
            why = describe == null ? why : describe; // The innermost cause is the most specific.
        }
        if (why != null) {
            return new TlsException(
                    why + (problem.isEmpty() ? "" : "; the client's TLS files could not be reloaded: " + problem),
                    failure);
        }
        if (failure instanceof SslHandshakeTimeoutException) {
            return new IOException("the TLS handshake timed out", failure);
        }
        if (failure instanceof ClosedChannelException) {
            return new IOException("the connection was closed during the TLS handshake", failure);
        }
        return failure;
    }

    private static @Nullable String describe(Throwable cause, String host, TlsSource source) {
        String message = String.valueOf(cause.getMessage());
        int alert = message.indexOf(ALERT); // Newer JDKs add a prefix to the message.
        return switch (cause) {
            case NotSslRecordException _ -> "the server uses plain HTTP, not TLS; use an http:// URL";
            case CertificateExpiredException _ -> "the server's certificate has expired (" + message + ")";
            case CertificateNotYetValidException _ -> "the server's certificate is not valid yet (" + message + ")";
            // For example, a trusted CA has the issuer's name but another key, as the CA of another Balsa cluster does.
            case CertPathValidatorException _ ->
                "the server's certificate cannot be verified with a CA in " + source.trusted() + " (" + message + ")";
            case CertPathBuilderException _ -> "the server's certificate is not signed by a CA in " + source.trusted();
            // The JDK has no dedicated exception class for a host name mismatch.
            case CertificateException _
            when cause.getClass() == CertificateException.class ->
                "the server's certificate is not valid for " + host + " (" + message + ")";
            case SSLHandshakeException _
            when alert >= 0 -> alert(message.substring(alert + ALERT.length()), source.clientCertificate());
            default -> null;
        };
    }

    private static String alert(String alert, TlsSource.ClientCertificate own) {
        if (own == TlsSource.ClientCertificate.ABSENT && WANTS_CERTIFICATE.contains(alert)) {
            return "the server requires a client certificate, but none is configured (" + alert + ")";
        }
        if (own == TlsSource.ClientCertificate.ABSENT
                || !ABOUT_CERTIFICATES.matcher(ALERT + alert).matches()) {
            return "the server rejected the TLS handshake (" + alert + ")";
        }
        return own == TlsSource.ClientCertificate.PRESENT
                ? "the server rejected the client certificate (" + alert + ")"
                : "the SSLContext has no client certificate that the server accepts (" + alert + ")";
    }
}
