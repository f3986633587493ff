package io.balsa.port.http.watch;

import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import io.balsa.port.http.keys.KeyService;
import io.balsa.port.http.server.Accept;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.ClusterAuthorizer;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.HistoryProblems;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.watch.Selection;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchLoop;
import io.balsa.port.watch.Watcher;
import io.balsa.port.watch.Watches;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /v1/watch}: delivers changes to keys and locks. */
public final class WatchService implements Service {
    /** The maximum total number of keys, prefixes and locks in one watch. */
    public static final int SELECTORS_MAX = 64;

    public static final long WAIT_MILLIS_MAX = 60_000;

    private static final Parameter PREFIX = new Parameter("prefix");
    private static final Parameter KEY = new Parameter("key");
    private static final Parameter LOCK = new Parameter("lock");
    private static final Parameter LOCK_PREFIX = new Parameter("lockPrefix");
    private static final Parameter FROM = new Parameter("from");
    private static final Parameter INITIAL = new Parameter("initial");
    private static final Parameter PREVIOUS = new Parameter("previous");
    private static final Parameter WAIT = new Parameter("wait");

    private static final String EVENTS = "text/event-stream";
    private static final String LINES = "application/x-ndjson";
    private static final CharSequence EVENTS_TYPE = Headers.of(EVENTS + "; charset=utf-8");
    private static final CharSequence LINES_TYPE = Headers.of(LINES + "; charset=utf-8");
    private static final CharSequence BUFFERING = Headers.of("X-Accel-Buffering");
    private static final CharSequence NO = Headers.of("no");

    private final Responses responses;
    private final Watches watches;
    private final ClusterAuthorizer authorizer;
    private final WatchEventEncoder encoder = new WatchEventEncoder();

    public WatchService(Responses responses, Watches watches, ClusterAuthorizer authorizer) {
        this.authorizer = authorizer;
        this.responses = responses;
        this.watches = watches;
    }

    @Override
    public void register(Routes routes) {
        WatchLoop loop = watches.on(routes::execute, responses.node);
        routes.every(WatchLoop.TICK_MILLIS, loop::tick);
        routes.get("/v1/watch", exchange -> watch(exchange, loop))
                .requires(RoutePermission.WATCH)
                .parameters(PREFIX, KEY, LOCK, LOCK_PREFIX, FROM, INITIAL, PREVIOUS, WAIT)
                .repeats(PREFIX, KEY, LOCK, LOCK_PREFIX);
    }

    private void watch(Exchange exchange, WatchLoop loop) {
        responses.recordUser(exchange);
        Selection selection = selection(exchange.parameters(), responses.callers.credential(exchange));
        authorizer.authorizeWatch(exchange, selection::isAllowed, () -> {
            if (exchange.parameters().flag(PREVIOUS)) {
                requireHistory(exchange, () -> watch(exchange, loop, selection));
            } else {
                watch(exchange, loop, selection);
            }
        });
    }

    /**
     * Runs {@code next} if history is on, and otherwise sends an error. If this server's state says that history is
     * off, a linearizable read confirms that first, because this server may lag.
     */
    private void requireHistory(Exchange exchange, Runnable next) {
        exchange.delegate();
        responses.node.read(
                new Query.History(),
                responses.node.status().state().history().enabled() ? Consistency.STALE : Consistency.LINEARIZABLE,
                CommonParameters.TIMEOUT_MILLIS_DEFAULT,
                exchange.then(result -> {
                    if (result instanceof ReadResult.Refused refused) {
                        responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
                    } else if (result instanceof ReadResult.Served served
                            && ((QueryResult.History) served.result()).status().enabled()) {
                        next.run();
                    } else {
                        exchange.response().send(HistoryProblems.off());
                    }
                }));
    }

    private void watch(Exchange exchange, WatchLoop loop, Selection selection) {
        Parameters parameters = exchange.parameters();
        long from = from(exchange);
        boolean initial = parameters.flag(INITIAL);
        boolean previous = parameters.flag(PREVIOUS);
        Function<Watcher, @Nullable Watch> open = watcher -> loop.watch(selection, from, initial, watcher);
        if (parameters.has(WAIT)) {
            if (initial) {
                throw new Refused(
                        Problem.badRequest("the parameter 'wait' cannot be combined with 'initial'; read the keys "
                                + "first, then wait from the returned revision plus one"));
            }
            long millis = parameters.millis(WAIT, WAIT_MILLIS_MAX, WAIT_MILLIS_MAX);
            WatchPoll poll = new WatchPoll(responses, encoder, exchange, previous, open);
            refuseIf(poll.isRefused());
            poll.start(millis);
            return;
        }
        boolean asEvents = !Accept.prefers(exchange.head().accept(), LINES, EVENTS);
        WatchStream stream = new WatchStream(
                encoder,
                asEvents,
                previous,
                exchange.head().wantsHeartbeats(),
                exchange.head().wantsPages() && !asEvents,
                exchange.head().wantsTopology() ? responses.topology::current : () -> "",
                responses::isSlowFollower,
                () -> responses.deniedInPart(exchange, null, responses.user(exchange) != null, RoutePermission.WATCH),
                open);
        refuseIf(stream.isRefused());
        exchange.response().mayStall();
        exchange.response().dependsOnAccept();
        exchange.response().header(BUFFERING, NO); // Otherwise nginx buffers several kilobytes of events.
        exchange.response().stream(200, asEvents ? EVENTS_TYPE : LINES_TYPE, stream);
    }

    private void refuseIf(boolean tooMany) {
        if (tooMany) {
            throw new Refused(
                    Problem.busy("this server has too many watches", Watches.WATCHES_MAX, Watches.WATCHES_MAX + 1L));
        }
    }

    private static Selection selection(Parameters parameters, Credential caller) {
        List<byte[]> keys = parameters.all(KEY);
        List<byte[]> prefixes = parameters.all(PREFIX);
        List<byte[]> locks = parameters.all(LOCK);
        List<byte[]> lockPrefixes = parameters.all(LOCK_PREFIX);
        int selectors = keys.size() + prefixes.size() + locks.size() + lockPrefixes.size();
        if (selectors > SELECTORS_MAX) {
            throw new Refused(Problem.badRequest("a watch can select at most " + SELECTORS_MAX
                    + " keys, prefixes and locks; open another watch for the rest"));
        }
        keys.forEach(KeyService::key);
        locks.forEach(LeaseParameters::lockName);
        lockPrefixes.stream().filter(prefix -> prefix.length > 0).forEach(LeaseParameters::lockName);
        for (byte[] prefix : prefixes) {
            if (prefix.length > Key.BYTES_MAX) {
                throw new Refused(Problem.tooLarge("the parameter 'prefix'", Key.BYTES_MAX, prefix.length));
            }
        }
        return new Selection(keys, selectors == 0 ? List.of(new byte[0]) : prefixes, locks, caller)
                .andLockPrefixes(lockPrefixes);
    }

    /**
     * Returns the first revision to deliver, or -1 to deliver only future changes. {@code Last-Event-ID} overrides
     * {@code from}.
     */
    private static long from(Exchange exchange) {
        String last = exchange.head().lastEventId();
        if (last == null || last.isEmpty()) {
            return exchange.parameters().revision(FROM);
        }
        if (!last.matches("[0-9]{1,18}")) {
            throw new Refused(Problem.badRequest("the Last-Event-ID header must be an event id from a watch stream"));
        }
        return Long.parseLong(last) + 1;
    }
}
