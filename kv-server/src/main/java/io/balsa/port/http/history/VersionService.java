package io.balsa.port.http.history;

import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.LIMIT;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;
import static io.balsa.port.http.support.RevisionParameter.REVISION;

import io.balsa.kv.Change;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.port.http.keys.KeyService;
import io.balsa.port.http.keys.RangeService;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.PageCursor;
import io.balsa.port.http.support.RevisionParameter;
import io.balsa.port.http.support.RoutePermission;
import java.util.Set;

/** {@code /v1/versions/{key}}: the puts and deletes of one key, newest first, a page at a time. */
public final class VersionService implements Service {
    private static final String VERSIONS = "/v1/versions/{key}";
    private static final Parameter CURSOR = new Parameter("cursor");
    private static final Parameter KEYS = new Parameter("keys");

    /**
     * Distinguishes the cursors of version listings from those of key listings. A cursor's checksum covers the
     * listing's delimiter. Version listings use this empty delimiter, which no key listing can have.
     */
    private static final byte[] CURSOR_DISCRIMINATOR = {};

    private final NodeGateway gateway;

    public VersionService(NodeGateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public void register(Routes routes) {
        routes.get(VERSIONS, this::list)
                .requires(RoutePermission.READ)
                .parameters(REVISION, LIMIT, CURSOR, KEYS, CONSISTENCY, TIMEOUT);
        routes.get("/v1/versions", VersionService::rejectWithoutKey)
                .requires(RoutePermission.USER)
                .parameters(REVISION, LIMIT, CURSOR, KEYS, CONSISTENCY, TIMEOUT);
        routes.allowVariableInQuery(VERSIONS);
    }

    private static void rejectWithoutKey(Exchange exchange) {
        throw new Refused(Problem.badRequest("missing key: use /v1/versions/KEY or /v1/versions?key=KEY"));
    }

    private void list(Exchange exchange) {
        byte[] name = exchange.variable();
        if (name.length == 0) {
            rejectWithoutKey(exchange);
        }
        Key key = KeyService.key(name);
        Parameters parameters = exchange.parameters();
        long revision = RevisionParameter.of(parameters);
        byte[] cursor = parameters.bytes(CURSOR);
        if (cursor != null && cursor.length > 0) {
            revision = PageCursor.decodePosition(cursor, KeyRange.of(key), true, CURSOR_DISCRIMINATOR)
                    .revision();
        }
        Query query = new Query.Versions(
                key,
                revision == RevisionParameter.ABSENT ? Query.At.NOW : revision,
                parameters.positive(LIMIT, RangeService.PAGE_ITEMS_DEFAULT, RangeService.PAGE_ITEMS_MAX),
                RangeService.PAGE_BYTES_MAX,
                parameters.flag(KEYS));
        gateway.read(exchange, query, VersionService::listed);
    }

    private static void listed(Exchange exchange, Query query, QueryResult result) {
        Query.Versions request = (Query.Versions) query;
        QueryResult.Versions page = (QueryResult.Versions) result;
        Set<Long> endedLeases = Set.copyOf(page.endedLeases());
        exchange.response().sendObject(200, json -> {
            json.beginArray("items");
            for (int i = 0; i < page.items().size(); i++) {
                version(json, page.items().get(i), page.times().get(i), !request.keysOnly(), endedLeases);
            }
            json.endArray();
            json.field("more", page.next() != 0);
            if (page.next() != 0) {
                PageCursor.Position next = new PageCursor.Position(request.key().toBytes(), page.next());
                json.field("cursor", PageCursor.encode(KeyRange.of(request.key()), true, CURSOR_DISCRIMINATOR, next));
            }
            json.field("oldest", page.oldestRevision());
            json.field("revision", page.revision());
        });
    }

    private static void version(
            JsonBuffer json, Change change, long timeMillis, boolean withValue, Set<Long> endedLeases) {
        json.beginObject();
        json.field("type", change.current() == null ? "delete" : "put");
        json.field("revision", change.revision());
        KeyJson.fields(json, change, withValue);
        KeyValue written = change.current();
        if (written != null && endedLeases.contains(written.lease())) {
            json.field("leaseEnded", true);
        }
        TimeService.timeField(json, timeMillis);
        json.endObject();
    }
}
