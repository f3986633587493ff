package io.balsa.port.http.keys;

import static io.balsa.port.http.keys.KeyResponder.PREV;
import static io.balsa.port.http.keys.LeaseKeepingPut.KEEP_LEASE;
import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;
import static io.balsa.port.http.support.RevisionParameter.REVISION;
import static io.balsa.port.http.support.WriteIds.WRITE_ID;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Accept;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.RequestHead;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.Conditions;
import io.balsa.port.http.support.EntityTags;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.ReadResponder;
import io.balsa.port.http.support.RevisionParameter;
import io.balsa.port.http.support.RoutePermission;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** {@code /v1/kv/{key}}: gets, puts and deletes a single key. */
public final class KeyService implements Service {
    public static final int VALUE_BYTES_MAX = 1 << 20;

    private static final String KEY = "/v1/kv/{key}";
    private static final Parameter RAW = new Parameter("raw");

    private static final CharSequence NO_SNIFF_NAME = Headers.of("X-Content-Type-Options");
    private static final CharSequence NO_SNIFF = Headers.of("nosniff");

    private final NodeGateway gateway;
    private final ReadResponder.Sink getting = this::found;

    public KeyService(NodeGateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public void register(Routes routes) {
        routes.get(KEY, this::get)
                .requires(RoutePermission.READ)
                .parameters(RAW, REVISION, CONSISTENCY, TIMEOUT)
                .insteadOf("recurse", "to list a prefix, use GET /v1/kv?prefix=PREFIX")
                .insteadOf("keys", "to list only the keys, use GET /v1/kv?prefix=PREFIX&keys")
                .insteadOf("index", "to wait for a change, use GET /v1/watch?key=KEY&from=REVISION&wait=60s");
        routes.put(KEY, this::put)
                .requires(RoutePermission.WRITE)
                .parameters(PREV, TIMEOUT, LeaseParameters.TTL, LeaseParameters.LEASE, KEEP_LEASE, WRITE_ID)
                .insteadOf("cas", "send If-Match with the key's ETag, or If-None-Match: * to create the key")
                .takesBody()
                .takesFence()
                .takesConditions()
                .redirectsEarly(gateway::redirects);
        routes.delete(KEY, this::delete)
                .requires(RoutePermission.WRITE)
                .parameters(PREV, TIMEOUT, WRITE_ID)
                .insteadOf("cas", "send If-Match with the key's ETag")
                .insteadOf("recurse", "to delete a prefix, use DELETE /v1/kv?prefix=PREFIX")
                .takesFence()
                .takesConditions()
                .redirectsEarly(gateway::redirects);
        routes.allowVariableInQuery(KEY);
    }

    /** Validates a key. Throws {@link Refused} if it is empty or too long. */
    public static Key key(byte[] bytes) {
        if (bytes.length == 0) {
            throw new Refused(Problem.badRequest("the key is empty; to list keys, omit the trailing slash"));
        }
        if (bytes.length > Key.BYTES_MAX) {
            throw new Refused(Problem.tooLarge("the key", Key.BYTES_MAX, bytes.length));
        }
        return Key.of(bytes);
    }

    private void put(Exchange exchange) {
        Key key = key(exchange.variable());
        exchange.readBody(VALUE_BYTES_MAX, "the value", value -> put(exchange, key, value));
    }

    private void put(Exchange exchange, Key key, ByteBuffer value) {
        RequestHead head = exchange.head();
        Precondition condition = Conditions.ofWrite(head, true);
        boolean previous = exchange.parameters().flag(PREV);
        if (Conditions.listsOtherRevisions(head.ifMatch(), condition)) {
            writeIfAnyMatches(
                    exchange,
                    key,
                    other -> withLease(exchange, new Command.Put(key, value, other, previous)),
                    condition);
        } else {
            Command put = withLease(exchange, new Command.Put(key, value, condition, previous));
            write(exchange, key, put, condition);
        }
    }

    private static Command withLease(Exchange exchange, Command.Put put) {
        return exchange.parameters().flag(KEEP_LEASE)
                ? LeaseKeepingPut.command(put, exchange.parameters())
                : LeaseParameters.of(exchange, put);
    }

    private void delete(Exchange exchange) {
        Key key = key(exchange.variable());
        Precondition condition = Conditions.ofWrite(exchange.head(), false);
        boolean previous = exchange.parameters().flag(PREV);
        exchange.admit();
        if (Conditions.listsOtherRevisions(exchange.head().ifMatch(), condition)) {
            writeIfAnyMatches(exchange, key, other -> new Command.Delete(key, other, previous), condition);
        } else {
            write(exchange, key, new Command.Delete(key, condition, previous), condition);
        }
    }

    private void write(Exchange exchange, Key key, Command command, Precondition condition) {
        gateway.write(
                command,
                new KeyResponder(gateway, exchange, KeyWrite.of(key, command, Conditions.isIdempotent(condition))));
    }

    /**
     * Handles an {@code If-Match} with several revisions. A command can expect only one, so if an attempt fails and the
     * key's actual revision is also listed, it is repeated with that revision.
     */
    private void writeIfAnyMatches(
            Exchange exchange, Key key, Function<Precondition, Command> command, Precondition first) {
        if (exchange.head().idempotencyKey() != null || exchange.parameters().has(WRITE_ID)) {
            throw new Refused(
                    Problem.badRequest(
                            "If-Match must contain a single revision when it is combined with an Idempotency-Key or a writeId"));
        }
        Command attempt = command.apply(first);
        gateway.write(attempt, new KeyResponder(gateway, exchange, KeyWrite.of(key, attempt, false)) {
            @Override
            protected boolean retries(WriteResult.Applied applied) {
                long current =
                        applied.outcome() instanceof Outcome.PreconditionFailed failed ? failed.modRevision() : 0;
                if (current == 0 || !Conditions.match(exchange.head().ifMatch(), current)) {
                    return false;
                }
                gateway.write(command.apply(new Precondition.ModRevision(current)), this);
                return true;
            }
        });
    }

    private void get(Exchange exchange) {
        Key key = key(exchange.variable());
        Conditions.check(exchange.head());
        exchange.parameters().flag(RAW);
        long revision = RevisionParameter.of(exchange.parameters());
        gateway.read(exchange, RevisionParameter.at(revision, new Query.Get(key)), getting);
    }

    private void found(Exchange exchange, Query query, QueryResult result) {
        KeyValue found = ((QueryResult.One) result).keyValue();
        RequestHead head = exchange.head();
        if (found == null) {
            exchange.response().send(Problems.keyNotFound(((Query.Get) query).key()));
            return;
        }
        long modRevision = found.modRevision();
        boolean rawByTarget = exchange.parameters().flag(RAW);
        boolean raw = rawByTarget || Accept.prefersBytes(head.accept());
        // Raw bytes and JSON need different ETags only if the Accept header chooses between them. With ?raw, the URL
        // always returns raw bytes.
        String tag = raw && !rawByTarget ? EntityTags.ofBytes(modRevision) : EntityTags.ofJson(modRevision);
        exchange.response().header(Headers.ETAG, tag);
        exchange.response().dependsOnAccept();
        if (!Conditions.match(head.ifMatch(), modRevision)) {
            exchange.response().send(Problems.preconditionFailed(modRevision));
        } else if (Conditions.has(head.ifNoneMatch(), tag)) {
            exchange.response().sendNotModified();
        } else if (raw) {
            exchange.response().header(NO_SNIFF_NAME, NO_SNIFF);
            exchange.response().send(200, Headers.OCTETS, found.value().duplicate());
        } else {
            JsonBuffer json = exchange.response().json();
            json.beginObject();
            KeyJson.fields(json, found, true);
            json.endObject();
            exchange.response().send(200, json);
        }
    }
}
