package io.balsa.port.http.lock;

import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.PageCursor;
import io.balsa.report.locks.HistoryPage;
import io.balsa.report.locks.Hold;
import io.balsa.report.locks.LockHistory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One request for a page of the history of all locks with a prefix. */
final class HistoryListing {
    static final Parameter UNTIL = new Parameter("until");

    /** The current holders of a page are looked up one by one on the Raft thread. */
    private static final int PAGE_ITEMS_MAX = 100;

    private static final int POSITION_BYTES = 3 * Long.BYTES;
    /** Takes the place of the delimiter in a cursor's checksum, so that the cursors of other listings are rejected. */
    private static final byte[] CURSOR_DISCRIMINATOR = {-1, 'h'};

    private record Item(Key lock, Hold hold, @Nullable Holder holder) {}

    private final NodeGateway gateway;
    private final LockHistory history;
    private final Exchange exchange;
    private final KeyRange range;
    private final List<Item> items = new ArrayList<>();

    HistoryListing(NodeGateway gateway, LockHistory history, Exchange exchange) {
        this.gateway = gateway;
        this.history = history;
        this.exchange = exchange;
        this.range = LockService.range(exchange.parameters());
    }

    /** Lists the locks first, which checks the caller's permission and waits until this server is up to date. */
    void start() {
        HistoryPage.Position from = position(exchange.parameters());
        int limit = exchange.parameters().positive(CommonParameters.LIMIT, PAGE_ITEMS_MAX, PAGE_ITEMS_MAX);
        gateway.read(
                exchange,
                new Query.Locks(range, null, 1, 0),
                (_, _, _) -> confirmHolders(HistoryPage.of(history, range, from, limit)));
    }

    private HistoryPage.Position position(Parameters parameters) {
        long untilMillis = parameters.epochMillis(UNTIL, Long.MAX_VALUE);
        byte[] cursor = parameters.bytes(LockService.CURSOR);
        if (cursor == null || cursor.length == 0) {
            return HistoryPage.Position.first(untilMillis);
        }
        byte[] position = PageCursor.decode(cursor, range, true, CURSOR_DISCRIMINATOR);
        if (position.length != POSITION_BYTES) {
            throw PageCursor.foreign();
        }
        ByteBuffer numbers = ByteBuffer.wrap(position);
        return new HistoryPage.Position(numbers.getLong(), numbers.getLong(), numbers.getLong());
    }

    private String cursor(HistoryPage.Position next) {
        ByteBuffer numbers = ByteBuffer.allocate(POSITION_BYTES)
                .putLong(next.untilMillis())
                .putLong(next.millis())
                .putLong(next.fence());
        return PageCursor.encode(range, true, CURSOR_DISCRIMINATOR, numbers.array());
    }

    /** Checks the next hold that is recorded as held against the lock's state, because it may have ended in a gap. */
    private void confirmHolders(HistoryPage page) {
        while (items.size() < page.entries().size()) {
            HistoryPage.Entry entry = page.entries().get(items.size());
            if (entry.hold().state() == Hold.State.HELD) {
                gateway.readFirst(exchange, new Query.Lock(entry.lock(), 0), Consistency.STALE, served -> {
                    items.add(confirmed(entry, ((QueryResult.Lock) served.result()).holder()));
                    confirmHolders(page);
                });
                return;
            }
            items.add(new Item(entry.lock(), entry.hold(), null));
        }
        send(page);
    }

    private Item confirmed(HistoryPage.Entry entry, @Nullable Holder holder) {
        Hold now = history.of(entry.lock(), holder == null ? 0 : holder.fence()).holds().stream()
                .filter(hold -> hold.fence() == entry.hold().fence())
                .findAny()
                .orElse(entry.hold());
        return new Item(entry.lock(), now, holder);
    }

    private void send(HistoryPage page) {
        exchange.response().sendObject(200, json -> {
            json.field("server", gateway.responses.node.status().id().toString());
            HoldJson.time(json, "completeSince", page.completeSinceMillis());
            json.field("knownTimes", page.knownTimes());
            json.beginArray("holders");
            for (Item item : items) {
                json.beginObject();
                json.textField("name", item.lock.toBytes());
                HoldJson.fields(json, item.hold, item.holder);
                json.endObject();
            }
            json.endArray();
            HistoryPage.Position next = page.next();
            json.field("more", next != null);
            if (next != null) {
                json.field("cursor", cursor(next));
            }
        });
    }
}
