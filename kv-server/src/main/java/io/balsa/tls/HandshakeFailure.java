package io.balsa.tls;

import io.netty.channel.unix.Errors.NativeIoException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** A failed TLS handshake, with a message for operators. */
public final class HandshakeFailure extends IOException {
    private static final long serialVersionUID = 1L;

    private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w+)");

    /** The TLS alerts with which the remote end rejects our certificate. */
    private static final Pattern CERTIFICATE_ALERTS =
            Pattern.compile("bad_certificate|unknown_ca|(unsupported_)?certificate_?\\w*");

    /**
     * The JDK's error for an unencrypted alert that it tries to decrypt. In TLS 1.3, curl and other clients send such
     * an alert when they do not trust a certificate.
     */
    private static final String PLAIN_ALERT = "Insufficient buffer remaining for AEAD cipher fragment (2)";

    private final boolean timedOut;

    HandshakeFailure(Throwable cause) {
        super(reason(cause), cause);
        timedOut = cause instanceof SslHandshakeTimeoutException;
    }

    /** Returns whether the handshake timed out, which does not reveal whether the remote end supports TLS. */
    public boolean isTimeout() {
        return timedOut;
    }

    /**
     * Returns whether the remote end only disconnected, without a TLS error. Health checks reset the connection once
     * their side of the handshake is complete, which can be before this side is.
     */
    static boolean isDisconnect(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root instanceof ClosedChannelException
                || root instanceof SocketException
                || root instanceof NativeIoException;
    }

    /** Returns a short description of why a TLS connection failed. */
    public static String reason(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException rejected) {
                return String.valueOf(rejected.getMessage());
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
        return "the peer closed the connection during the TLS handshake; it may be stopping, or use plain text";
    }

    private static String reason(SSLException failure) {
        String message = String.valueOf(failure.getMessage());
        Matcher alert = ALERT.matcher(message);
        if (alert.find()) {
            return CERTIFICATE_ALERTS.matcher(alert.group(1)).matches()
                    ? "the peer rejected this server's certificate (" + alert.group(1) + ")"
                    : "the peer aborted the TLS handshake (" + alert.group(1) + ")";
        }
        // Newer JDKs prefix the message with the name of the alert that they send, so match only part of it.
        if (message.contains(PLAIN_ALERT)) {
            return "the peer aborted the TLS handshake; it timed out or does not trust this server's certificate";
        }
        return message.endsWith("Empty client certificate chain")
                ? "the peer presented no certificate"
                : "TLS: " + message;
    }
}
