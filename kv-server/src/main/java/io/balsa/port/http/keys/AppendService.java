package io.balsa.port.http.keys;

import static io.balsa.port.http.support.CommonParameters.TIMEOUT;
import static io.balsa.port.http.support.WriteIds.WRITE_ID;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.RequestHead;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.EntityTags;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.SingleWrite;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** {@code POST /v1/kv/{key}}: creates a sequential key under a prefix, for queues and logs. */
public final class AppendService implements Service {
    private static final Parameter APPEND = new Parameter("append");

    /** A key hardly ever ends with one of these, so a POST to it is no mistyped PUT. */
    private static final String SEPARATORS = "/-_.:";

    private final NodeGateway gateway;

    public AppendService(NodeGateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public void register(Routes routes) {
        routes.post("/v1/kv/{key}", this::begin)
                .requires(RoutePermission.WRITE)
                .parameters(TIMEOUT, LeaseParameters.TTL, LeaseParameters.LEASE, WRITE_ID, APPEND)
                .takesBody()
                .takesFence()
                .redirectsEarly(gateway::redirects);
    }

    /** Validates a prefix. Throws {@link Refused} if it is empty or too long. */
    public static Key prefix(byte[] bytes) {
        if (bytes.length == 0) {
            throw new Refused(Problem.badRequest("the prefix is empty; append to a prefix such as 'queue/'"));
        }
        if (bytes.length > Command.Append.PREFIX_BYTES_MAX) {
            throw new Refused(Problem.tooLarge("the append prefix", Command.Append.PREFIX_BYTES_MAX, bytes.length));
        }
        return Key.of(bytes);
    }

    private void begin(Exchange exchange) {
        byte[] prefix = exchange.variable();
        Key key = prefix(prefix);
        if (!isMeant(exchange, prefix)) {
            throw new Refused(Problem.badRequest("to write this key, use PUT (curl -X PUT). A POST creates a sequential"
                    + " key under a prefix; for that, end the prefix with '/', or add the parameter 'append'"));
        }
        exchange.readBody(KeyService.VALUE_BYTES_MAX, "the value", value -> append(exchange, key, value));
    }

    /**
     * Returns whether the request cannot be a put whose method was forgotten, as in {@code curl -d}. The Java client's
     * appends have a write ID or an idempotency key, and no content type, which curl always sends with a body.
     */
    private static boolean isMeant(Exchange exchange, byte[] prefix) {
        RequestHead head = exchange.head();
        String type = head.contentType();
        return exchange.parameters().flag(APPEND)
                || SEPARATORS.indexOf(prefix[prefix.length - 1]) >= 0
                || exchange.parameters().has(WRITE_ID)
                || (head.idempotencyKey() != null && (type == null || type.equals("application/octet-stream")));
    }

    private void append(Exchange exchange, Key prefix, ByteBuffer value) {
        Command command = LeaseParameters.of(exchange, new Command.Append(prefix, value));
        KeyWrite append = KeyWrite.of(prefix, command, false);
        gateway.write(command, new SingleWrite(gateway, exchange, append) {
            @Override
            protected void succeeded(WriteResult.Applied applied) {
                Outcome.Written written = (Outcome.Written) applied.outcome();
                String key = append.keyOf(written).toString();
                exchange.response().header(Headers.LOCATION, location(exchange.rawVariable(), key));
                exchange.response().header(Headers.ETAG, EntityTags.ofJson(written.modRevision()));
                super.succeeded(applied);
            }
        });
    }

    /**
     * Returns the URL of the new key. The prefix is percent-encoded exactly as in the request, so that any proxy that
     * accepted the request also accepts this URL. {@code rawPrefix} is empty if the prefix was a query parameter.
     */
    private static String location(String rawPrefix, String key) {
        return rawPrefix.isEmpty()
                ? "/v1/kv?key=" + URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20")
                : "/v1/kv/" + rawPrefix + key.substring(key.length() - Command.Append.DIGITS);
    }
}
