package io.balsa.cli.etcd;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.support.Table;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** A failed call to a JSON gateway. Its message names the setting to change, if there is one. */
public final class GatewayException extends IOException {
    private static final long serialVersionUID = 1;
    private static final int ERROR_CHARS_MAX = 300;
    private static final int GRPC_DEADLINE_EXCEEDED = 4;
    private static final int GRPC_UNAVAILABLE = 14;
    private static final Pattern DROPPED = Pattern.compile("received message larger than max \\((\\d+)");
    private static final String SEPARATE_PORT = "if etcd runs with --listen-client-http-urls, use that URL";

    /** The failures that callers handle, with a part of etcd's error text. gRPC's status codes are ambiguous. */
    public enum Reason {
        AUTH_DISABLED("authentication is not enabled"),
        NO_CREDENTIALS("user name is empty"),
        TOKEN_EXPIRED("invalid auth token"),
        TOKEN_OUTDATED("revision of auth store is old"),
        TOKEN_OUTDATED_IN_3_4("revision in header is old"),
        DENIED("permission denied"),
        COMPACTED("revision has been compacted"),
        LEASE_EXISTS("lease already exists"),
        LEASE_NOT_FOUND("lease not found"),
        BUSY("too many requests"),
        /** Behind a load balancer, a later page can reach a server that lags. */
        BEHIND("is a future revision");

        final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    private final boolean isTransient;

    private GatewayException(String message, boolean isTransient, @Nullable Throwable cause) {
        super(message, cause);
        this.isTransient = isTransient;
    }

    /** Describes a call that got no usable response. */
    static GatewayException of(URI target, IOException cause) {
        if (cause instanceof GatewayException described) {
            return described;
        }
        String options = "the TLS options (for etcd: --source-cacert and --source-cert)";
        if (cause instanceof SSLHandshakeException) {
            return new GatewayException(
                    target + ": TLS handshake failed: " + cause.getMessage() + "; check " + options, false, cause);
        }
        String advice = cause instanceof ConnectException ? "" : " and " + options + "; " + SEPARATE_PORT;
        return new GatewayException(
                target + ": no response (" + cause.getMessage() + "); check the URL" + advice, true, cause);
    }

    /** Describes a response with the status 200 that is not etcd's JSON. */
    static GatewayException malformed(String target, @Nullable Throwable cause) {
        return new GatewayException(target + ": the response is incomplete, or not from etcd", false, cause);
    }

    /** Describes an error response. */
    static GatewayException rejected(String target, int status, byte[] body) {
        JsonObject response = JsonObject.parse(body);
        if (response.has("message")) {
            long code = response.number("code", 0);
            String message = response.text("message");
            if (code == GRPC_UNAVAILABLE && target.startsWith("https:") && !message.matches("(etcdserver|balsa): .*")) {
                message += "; etcd's gateway cannot connect to etcd itself: etcd's --cert-file must have the"
                        + " extended key usage clientAuth, and be signed by its --trusted-ca-file";
            }
            return new GatewayException(
                    target + ": " + message, code == GRPC_UNAVAILABLE || code == GRPC_DEADLINE_EXCEEDED, null);
        }
        String problem = Table.cell(new String(body, StandardCharsets.UTF_8).strip(), ERROR_CHARS_MAX);
        if (status == 404) {
            problem =
                    "this is not a JSON gateway; etcd needs --enable-grpc-gateway, and Balsa has one on its --etcd-port";
        } else if (problem.startsWith("CommonName")) {
            problem = "with authentication on, etcd's gateway needs --source-password-file,"
                    + " and a --source-cert without a common name";
        }
        return new GatewayException(target + ": HTTP " + status + ": " + problem, status >= 500, null);
    }

    public boolean is(Reason reason) {
        return String.valueOf(getMessage()).contains(reason.text);
    }

    /** Returns the size of a response that etcd built but its gateway dropped, or 0. Early 3.4 allows only 4 MiB. */
    long droppedBytes() {
        Matcher size = DROPPED.matcher(String.valueOf(getMessage()));
        return size.find() ? Long.parseLong(size.group(1)) : 0;
    }

    boolean isRetryable() {
        return isTransient || is(Reason.BUSY) || is(Reason.BEHIND);
    }

    /** Returns whether etcd's own client would log in again. */
    boolean needsLogin() {
        return is(Reason.NO_CREDENTIALS)
                || is(Reason.TOKEN_EXPIRED)
                || is(Reason.TOKEN_OUTDATED)
                || is(Reason.TOKEN_OUTDATED_IN_3_4);
    }
}
