package io.balsa.port.http.keys;

import static io.balsa.port.http.support.CommonParameters.TIMEOUT;
import static io.balsa.port.http.support.WriteIds.WRITE_ID;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.RequestHead;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.EntityTags;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.RoutePermission;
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
                .writesInOrder()
                .redirectsEarly(gateway::redirects);
    }

    private void begin(Exchange exchange) {
        byte[] prefix = exchange.variable();
        if (prefix.length == 0) {
            throw new Refused(Problem.badRequest("the prefix is empty; append to a prefix such as 'queue/'"));
        }
        if (prefix.length > Command.Append.PREFIX_BYTES_MAX) {
            throw new Refused(Problem.tooLarge("the append prefix", Command.Append.PREFIX_BYTES_MAX, prefix.length));
        }
        if (!isMeant(exchange, prefix)) {
            throw new Refused(Problem.badRequest("to write this key, use PUT (curl -X PUT). A POST creates a sequential"
                    + " key under a prefix; for that, end the prefix with '/', or add the parameter 'append'"));
        }
        Key key = Key.of(prefix);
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
        Command.Append append = new Command.Append(prefix, value);
        Command command = LeaseParameters.of(exchange, append);
        gateway.write(exchange, command, outcome -> respond(exchange, append, outcome));
    }

    private static void respond(Exchange exchange, Command.Append append, Outcome outcome) {
        Outcome.Written written = (Outcome.Written) outcome;
        Key key = append.keyAt(written.revision());
        exchange.response().header(Headers.LOCATION, location(exchange.rawVariable(), key.toString()));
        exchange.response().header(Headers.ETAG, EntityTags.ofJson(written.modRevision()));
        exchange.response().sendObject(201, json -> {
            KeyJson.fields(json, key, written);
            LeaseParameters.field(json, exchange.parameters(), written);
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
