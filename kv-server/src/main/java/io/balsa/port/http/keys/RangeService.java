package io.balsa.port.http.keys;

import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.LIMIT;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;
import static io.balsa.port.http.support.RevisionParameter.REVISION;
import static io.balsa.port.http.support.WriteIds.WRITE_ID;

import io.balsa.client.internal.support.Utf8;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.port.http.server.Accept;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.BinaryPage;
import io.balsa.port.http.support.HistoryProblems;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.PageCursor;
import io.balsa.port.http.support.RevisionParameter;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.watch.Watches;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code /v1/kv}: ranges of keys, a page at a time. */
public final class RangeService implements Service {
    public static final int PAGE_ITEMS_DEFAULT = 100;
    public static final int PAGE_ITEMS_MAX = 1_000;
    public static final int PAGE_BYTES_MAX = 2 << 20;
    public static final int DELIMITER_BYTES_MAX = 16;
    /** Counting scans the keys on the Raft thread, so it stops at this limit and reports {@code capped}. */
    public static final int COUNT_MAX = 100_000;

    public static final int DELETE_KEYS_MAX = 10_000;

    private static final String RANGE = "/v1/kv";
    private static final Parameter PREFIX = new Parameter("prefix");
    private static final Parameter START = new Parameter("start");
    private static final Parameter END = new Parameter("end");
    private static final Parameter CURSOR = new Parameter("cursor");
    private static final Parameter KEYS = new Parameter("keys");
    private static final Parameter REVERSE = new Parameter("reverse");
    private static final Parameter DELIMITER = new Parameter("delimiter");
    private static final Parameter COUNT = new Parameter("count");
    private static final Parameter SINCE = new Parameter("since");

    private static final byte[] EMPTY = new byte[0];

    private final NodeGateway gateway;
    private final Watches watches;

    public RangeService(NodeGateway gateway, Watches watches) {
        this.gateway = gateway;
        this.watches = watches;
    }

    @Override
    public void register(Routes routes) {
        routes.get(RANGE, this::list)
                .requires(RoutePermission.READ)
                .parameters(
                        PREFIX,
                        START,
                        END,
                        LIMIT,
                        CURSOR,
                        KEYS,
                        REVERSE,
                        DELIMITER,
                        COUNT,
                        SINCE,
                        REVISION,
                        CONSISTENCY,
                        TIMEOUT);
        routes.delete(RANGE, this::delete)
                .requires(RoutePermission.WRITE)
                .parameters(PREFIX, START, END, TIMEOUT, WRITE_ID)
                .takesFence()
                .redirectsEarly(gateway::redirects);
    }

    private void list(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        // Only If-Match needs a check. A listing has no entity tag, so If-None-Match can be ignored.
        refuseIfMatch(exchange);
        KeyRange range = range(parameters);
        long revision = RevisionParameter.of(parameters);
        if (parameters.flag(COUNT)) {
            for (Parameter parameter : new Parameter[] {CURSOR, LIMIT, KEYS, REVERSE, DELIMITER, SINCE}) {
                if (parameters.has(parameter)) {
                    throw new Refused(Problem.badRequest(
                            "the parameter 'count' cannot be combined with '" + parameter.name() + "'"));
                }
            }
            gateway.read(
                    exchange, RevisionParameter.at(revision, new Query.Count(range, COUNT_MAX)), RangeService::counted);
            return;
        }
        boolean reverse = parameters.flag(REVERSE);
        byte[] delimiter = delimiter(parameters);
        byte[] cursor = parameters.bytes(CURSOR);
        byte[] after = null;
        if (cursor != null && cursor.length > 0) {
            PageCursor.Position position = PageCursor.decodePosition(cursor, range, reverse, delimiter);
            after = position.after();
            revision = revisionAt(position, revision);
        }
        byte[] prefix = parameters.bytes(PREFIX);
        Query.Page page = new Query.Page(
                range,
                after,
                parameters.positive(LIMIT, PAGE_ITEMS_DEFAULT, PAGE_ITEMS_MAX),
                PAGE_BYTES_MAX,
                parameters.flag(KEYS),
                reverse,
                delimiter,
                prefix == null ? 0 : prefix.length);
        boolean pinned = revision != RevisionParameter.ABSENT;
        if (parameters.has(SINCE)) {
            if (pinned || delimiter != null) {
                throw new Refused(Problem.badRequest("the parameter 'since' cannot be combined with '"
                        + (pinned ? REVISION : DELIMITER).name() + "'"));
            }
            gateway.read(exchange, new Query.Since(parameters.revision(SINCE), page), this::changed);
            return;
        }
        gateway.read(
                exchange,
                RevisionParameter.at(revision, page),
                (asked, query, result) -> listed(asked, (QueryResult.Page) result, pinned));
    }

    /**
     * Returns the revision to list at. A revision in the cursor takes precedence, so that a client can fetch the next
     * page by repeating its first request, even one with {@code revision=now}, with the cursor added.
     */
    private static long revisionAt(PageCursor.Position cursor, long requested) {
        if (!cursor.isPinned()) {
            return requested;
        }
        if (requested >= 0 && requested != cursor.revision()) {
            throw new Refused(Problem.badRequest("the cursor belongs to a listing at revision " + cursor.revision()
                    + ", not " + requested + "; omit 'revision', or restart the listing without a cursor"));
        }
        return cursor.revision();
    }

    private static byte @Nullable [] delimiter(Parameters parameters) {
        byte[] delimiter = parameters.bytes(DELIMITER);
        if (delimiter == null || delimiter.length == 0) {
            return null;
        }
        if (delimiter.length > DELIMITER_BYTES_MAX) {
            throw new Refused(Problem.tooLarge("the delimiter", DELIMITER_BYTES_MAX, delimiter.length));
        }
        return delimiter;
    }

    /** Returns the intersection of the prefix and the bounds. */
    private static KeyRange range(Parameters parameters) {
        byte[] prefix = bounded(parameters, PREFIX);
        byte[] start = bounded(parameters, START);
        byte[] end = bounded(parameters, END);
        KeyRange range = KeyRange.ofPrefix(prefix == null ? EMPTY : prefix);
        byte[] from = range.start();
        if (start != null && Arrays.compareUnsigned(start, from) > 0) {
            from = start;
        }
        byte[] to = range.end();
        if (end != null && end.length > 0 && (to == null || Arrays.compareUnsigned(end, to) < 0)) {
            to = end;
        }
        boolean isEmpty = to != null && Arrays.compareUnsigned(from, to) > 0;
        return new KeyRange(isEmpty && to != null ? to : from, to);
    }

    private static byte @Nullable [] bounded(Parameters parameters, Parameter parameter) {
        byte[] bytes = parameters.bytes(parameter);
        if (bytes != null && bytes.length > Key.BYTES_MAX) {
            throw new Refused(
                    Problem.tooLarge("the parameter '" + parameter.name() + "'", Key.BYTES_MAX, bytes.length));
        }
        return bytes;
    }

    private static void refuseIfMatch(Exchange exchange) {
        if (exchange.head().ifMatch() != null) {
            throw new Refused(Problem.badRequest("If-Match applies only to a single key, not to a range"));
        }
    }

    private static void counted(Exchange exchange, Query query, QueryResult result) {
        QueryResult.Count count = (QueryResult.Count) result;
        exchange.response().sendObject(200, json -> {
            json.field("count", count.count());
            json.field("capped", count.capped());
            json.field("revision", count.revision());
        });
    }

    private static void listed(Exchange exchange, QueryResult.Page result, boolean pinned) {
        exchange.response().dependsOnAccept();
        if (delimiter(exchange.parameters()) == null
                && Accept.prefers(exchange.head().accept(), BinaryPage.CONTENT_TYPE, "application/json")) {
            String cursor = Objects.requireNonNullElse(cursorAfter(exchange.parameters(), result, pinned), "");
            exchange.response().send(200, BinaryPage.CONTENT_TYPE, BinaryPage.encode(result, cursor));
            return;
        }
        exchange.response().sendObject(200, json -> {
            page(exchange, json, result, pinned);
            json.field("revision", result.revision());
        });
    }

    private void changed(Exchange exchange, Query query, QueryResult result) {
        if (result instanceof QueryResult.Evicted evicted) {
            watches.enlarge(); // For the client's next attempt.
            exchange.response().send(HistoryProblems.of(evicted));
            return;
        }
        QueryResult.Since since = (QueryResult.Since) result;
        exchange.response().sendObject(200, json -> {
            page(exchange, json, since.written(), false);
            json.beginArray("deleted");
            for (Key key : since.deleted()) {
                json.beginObject();
                json.keyFields(key.toBytes());
                json.endObject();
            }
            json.endArray();
            json.field("revision", since.revision());
        });
    }

    private static void page(Exchange exchange, JsonBuffer json, QueryResult.Page page, boolean pinned) {
        Parameters parameters = exchange.parameters();
        boolean withValues = !parameters.flag(KEYS);
        json.beginArray("items");
        for (KeyValue item : page.items()) {
            json.beginObject();
            KeyJson.fields(json, item, withValues);
            json.endObject();
        }
        json.endArray();
        if (delimiter(parameters) != null) {
            folders(json, page.folders());
        }
        json.field("more", page.more());
        String cursor = cursorAfter(parameters, page, pinned);
        if (cursor != null) {
            json.field("cursor", cursor);
        }
    }

    private static @Nullable String cursorAfter(Parameters parameters, QueryResult.Page page, boolean pinned) {
        byte[] last = page.last();
        if (last == null) {
            return null;
        }
        PageCursor.Position next = new PageCursor.Position(last, pinned ? page.revision() : RevisionParameter.ABSENT);
        return PageCursor.encode(range(parameters), parameters.flag(REVERSE), delimiter(parameters), next);
    }

    private static void folders(JsonBuffer json, List<Key> folders) {
        List<String> binary = new ArrayList<>();
        json.beginArray("folders");
        for (Key folder : folders) {
            byte[] bytes = folder.toBytes();
            if (Utf8.isValid(bytes)) {
                json.textElement(bytes);
            } else {
                binary.add(Base64.getEncoder().encodeToString(bytes));
            }
        }
        json.endArray();
        if (!binary.isEmpty()) {
            json.beginArray("binaryFolders");
            binary.forEach(json::textElement);
            json.endArray();
        }
    }

    private void delete(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        KeyRange range = range(parameters);
        if (range.start().length == 0 && range.end() == null) {
            throw new Refused(Problem.badRequest(
                    "this request would delete every key; select keys with 'prefix', 'start' and 'end', or 'key'"));
        }
        exchange.admit();
        gateway.write(exchange, new Command.DeleteRange(range, DELETE_KEYS_MAX), outcome -> {
            exchange.response().sendObject(200, json -> KeyJson.fields(json, (Outcome.Deleted) outcome));
        });
    }
}
