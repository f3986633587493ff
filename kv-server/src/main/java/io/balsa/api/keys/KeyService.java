package io.balsa.api.keys;

import static io.balsa.api.support.CommonParameters.CONSISTENCY;
import static io.balsa.api.support.CommonParameters.TIMEOUT;
import static io.balsa.api.support.Write.PREV;

import io.balsa.api.support.Conditions;
import io.balsa.api.support.EntityTags;
import io.balsa.api.support.KeyJson;
import io.balsa.api.support.LeaseParameters;
import io.balsa.api.support.Problems;
import io.balsa.api.support.Read;
import io.balsa.api.support.Responses;
import io.balsa.api.support.Write;
import io.balsa.http.Accept;
import io.balsa.http.Exchange;
import io.balsa.http.Headers;
import io.balsa.http.JsonBuffer;
import io.balsa.http.Parameter;
import io.balsa.http.Problem;
import io.balsa.http.Refused;
import io.balsa.http.RequestHead;
import io.balsa.http.Routes;
import io.balsa.http.Service;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import java.nio.ByteBuffer;

/** {@code /v1/kv/{key}}: one key. */
public final class KeyService implements Service {
    public static final int VALUE_BYTES_MAX = 1 << 20;

    private static final String KEY = "/v1/kv/{key}";
    private static final Parameter RAW = new Parameter("raw");

    private static final CharSequence NO_SNIFF_NAME = Headers.of("X-Content-Type-Options");
    private static final CharSequence NO_SNIFF = Headers.of("nosniff");

    private final Responses responses;
    private final Read.Sink getting = this::found;

    public KeyService(Responses responses) {
        this.responses = responses;
    }

    @Override
    public void register(Routes routes) {
        routes.get(KEY, this::get).parameters(RAW, CONSISTENCY, TIMEOUT);
        routes.put(KEY, this::put)
                .parameters(PREV, TIMEOUT, LeaseParameters.TTL, LeaseParameters.LEASE)
                .takesBody()
                .takesFence()
                .writesInOrder()
                .redirectsEarly(responses::redirects);
        routes.delete(KEY, this::delete)
                .parameters(PREV, TIMEOUT)
                .takesFence()
                .writesInOrder()
                .redirectsEarly(responses::redirects);
        routes.nameInQueryToo(KEY);
    }

    /** Throws {@link Refused} when it is too short or too long. */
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
        if (head.isPartial()) {
            throw new Refused(
                    Problem.badRequest("Content-Range is not supported: send the complete value"));
        }
        Precondition condition = Conditions.ofWrite(head, true);
        boolean previous = exchange.parameters().flag(PREV);
        if (Conditions.namesOthers(head.ifMatch(), condition)) {
            Write.startUnderSeveral(
                    responses,
                    exchange,
                    key,
                    other -> LeaseParameters.of(exchange, new Command.Put(key, value, other, previous)),
                    condition);
        } else {
            Command put = LeaseParameters.of(exchange, new Command.Put(key, value, condition, previous));
            Write.start(responses, exchange, key, put, condition);
        }
    }

    private void delete(Exchange exchange) {
        Key key = key(exchange.variable());
        Precondition condition = Conditions.ofWrite(exchange.head(), false);
        boolean previous = exchange.parameters().flag(PREV);
        exchange.admit();
        if (Conditions.namesOthers(exchange.head().ifMatch(), condition)) {
            Write.startUnderSeveral(
                    responses, exchange, key, other -> new Command.Delete(key, other, previous), condition);
        } else {
            Write.start(responses, exchange, key, new Command.Delete(key, condition, previous), condition);
        }
    }

    private void get(Exchange exchange) {
        Key key = key(exchange.variable());
        Conditions.check(exchange.head());
        exchange.parameters().flag(RAW);
        Read.start(responses, exchange, new Query.Get(key), getting);
    }

    private void found(Exchange exchange, Query query, QueryResult result) {
        KeyValue found = ((QueryResult.One) result).keyValue();
        RequestHead head = exchange.head();
        if (found == null) {
            exchange.send(Problems.keyNotFound(((Query.Get) query).key()));
            return;
        }
        long modRevision = found.modRevision();
        boolean rawByTarget = exchange.parameters().flag(RAW);
        boolean raw = rawByTarget || Accept.prefersBytes(head.accept());
        // At a target of their own the bytes are all that there is.
        String tag = raw && !rawByTarget ? EntityTags.ofBytes(modRevision) : EntityTags.ofJson(modRevision);
        exchange.header(Headers.ETAG, tag);
        exchange.dependsOnAccept();
        if (!Conditions.match(head.ifMatch(), modRevision)) {
            exchange.send(Problems.preconditionFailed(modRevision));
        } else if (Conditions.has(head.ifNoneMatch(), tag)) {
            exchange.sendNotModified();
        } else if (raw) {
            exchange.header(NO_SNIFF_NAME, NO_SNIFF);
            exchange.send(200, Headers.OCTETS, found.value().duplicate());
        } else {
            JsonBuffer json = exchange.json();
            json.beginObject();
            KeyJson.fields(json, found, true);
            json.endObject();
            exchange.send(200, json);
        }
    }
}
