package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Change;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An operator who turns history on and off and compacts it, and a reader who checks past reads against the committed log. The reader
 * lists a prefix at a revision page by page, applies the changes since, and compares the result with a later list.
 */
final class HistoryClients {
    private static final int ETCD_CLIENTS = 3;
    private static final List<String> PREFIXES = List.of("", Simulation.KEYS, Simulation.RANGE_KEYS);

    /** A complete list of a prefix at one revision. */
    record Listing(String prefix, long revision, List<KeyValue> items) {
        KeyRange range() {
            return KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.UTF_8));
        }
    }

    private final Simulation simulation;
    private final SplittableRandom random;
    private final SimulatedCaller operator;
    private final SimulatedCaller reader;

    /** Whether the retention limits are never reached, so that only the operator makes revisions unavailable. */
    private final boolean unlimited;

    private final boolean freezes;
    private final boolean advances;
    private final boolean hasLargeValues;

    private @Nullable Listing lastListing;

    /** Returns the clients for half of the seeds, and null for the others. */
    static @Nullable HistoryClients of(Simulation simulation, long seed) {
        SplittableRandom random = new SplittableRandom(67 * seed);
        return simulation.allows(Feature.HISTORY) && !simulation.blackBox && random.nextBoolean()
                ? new HistoryClients(simulation, random)
                : null;
    }

    private HistoryClients(Simulation simulation, SplittableRandom random) {
        this.simulation = simulation;
        this.freezes = simulation.allows(Feature.HISTORY_FREEZE);
        this.advances = simulation.allows(Feature.REVISION_ADVANCE);
        this.hasLargeValues = simulation.allows(Feature.LARGE_VALUES);
        this.random = random;
        this.operator = new SimulatedCaller(simulation, "history's operator", random);
        this.reader = new SimulatedCaller(simulation, "history's reader", random);
        this.unlimited = random.nextBoolean();
    }

    void start() {
        later(this::operate);
        later(this::read);
        // The model cannot predict a past read within a transaction once the limits discard history.
        for (int i = 0; i < ETCD_CLIENTS; i++) {
            new SimulatedEtcdClient(simulation, random.split(), unlimited, hasLargeValues).start();
        }
    }

    @Nullable
    Listing lastListing() {
        return lastListing;
    }

    private void later(Runnable next) {
        simulation.scheduler.in(1 + random.nextLong(Simulation.SECOND / 10), next);
    }

    /**
     * Runs the operator's next step. After healing, it disables history, because trimming would keep the cluster busy.
     */
    private void operate() {
        boolean enabled = simulation.committed.history().enabled();
        HistoryCommand command = null;
        if (simulation.healed()) {
            command = enabled ? new HistoryCommand.Disable() : null;
        } else if (advances && random.nextInt(20) == 0) {
            command = new HistoryCommand.Advance(randomRecentRevision() + random.nextInt(50));
        } else if (!enabled || random.nextInt(40) == 0) {
            command = unlimited
                    ? new HistoryCommand.Enable(0, 0)
                    : new HistoryCommand.Enable(1L << random.nextInt(10, 18), 1_000L * random.nextInt(1, 6));
        } else if (random.nextInt(40) == 0) {
            command = random.nextInt(3) == 0
                    ? new HistoryCommand.Disable()
                    : new HistoryCommand.Compact(randomRecentRevision());
        } else if (freezes && random.nextInt(20) == 0) {
            command = new HistoryCommand.Freeze();
        }
        if (command == null) {
            later(this::operate);
        } else {
            String name = "history " + command.getClass().getSimpleName();
            operator.write(
                    command,
                    outcome -> {
                        simulation.count(name);
                        later(this::operate);
                    },
                    () -> later(this::operate));
        }
    }

    private long randomRecentRevision() {
        return Math.max(0, simulation.committed.revision() - random.nextLong(1L << random.nextInt(10)));
    }

    private void read() {
        if (simulation.healed()) {
            return;
        }
        long revision = randomRecentRevision();
        Key key = simulation.randomKey(random);
        switch (random.nextInt(4)) {
            case 0 ->
                query(new Query.At(revision, new Query.Get(key)), revision, result -> {
                    check(((QueryResult.At) result).result(), new QueryResult.One(revision, keyAt(key, revision)));
                    later(this::read);
                });
            case 1 ->
                query(new Query.Versions(key, revision, 8, 1_000, false), revision, result -> {
                    checkVersions(key, revision, (QueryResult.Versions) result);
                    later(this::read);
                });
            default ->
                list(
                        new Listing(PREFIXES.get(random.nextInt(PREFIXES.size())), revision, new ArrayList<>()),
                        null,
                        this::replay);
        }
    }

    private @Nullable KeyValue keyAt(Key key, long revision) {
        return simulation.committed.keysAt(revision).get(key);
    }

    private void checkVersions(Key key, long revision, QueryResult.Versions versions) {
        for (int i = 0; i < versions.items().size(); i++) {
            checkTime(versions.items().get(i).revision(), versions.times().get(i));
        }
        long at = revision;
        for (Change version : versions.items()) {
            check(version.current(), keyAt(key, at));
            check(version.current(), keyAt(key, version.revision()));
            at = version.revision() - 1;
            require(
                    !Objects.equals(version.current(), keyAt(key, at)),
                    "PastReadsFollowTheLog",
                    "%s changed nothing",
                    version);
        }
        if (versions.next() == 0 && at >= versions.oldestRevision()) {
            check(null, keyAt(key, at));
        }
    }

    /** The log has no time for the revision if history has been turned off since the read. */
    private void checkTime(long revision, long time) {
        long expected = simulation.committed.timeOf(revision);
        if (time != 0 && expected != 0) {
            require(time == expected, "TimesFollowTheLog", "revision %d has time %d, not %d", revision, time, expected);
            simulation.count("version with a time");
        }
    }

    /** Reads the remaining pages, possibly from different servers. */
    private void list(Listing listing, byte @Nullable [] after, Consumer<Listing> then) {
        Query page =
                new Query.Page(listing.range(), after, 1 + random.nextInt(20), Long.MAX_VALUE, false, false, null, 0);
        query(new Query.At(listing.revision(), page), listing.revision(), result -> {
            QueryResult.Page found = (QueryResult.Page) ((QueryResult.At) result).result();
            listing.items().addAll(found.items());
            if (found.more()) {
                list(listing, found.last(), then);
                return;
            }
            check(
                    listing.items(),
                    simulation.committed.keysAt(listing.revision()).values().stream()
                            .filter(item ->
                                    item.key().startsWith(listing.range().start()))
                            .toList());
            lastListing = listing;
            then.accept(listing);
        });
    }

    private void replay(Listing listing) {
        Map<Key, KeyValue> keys = new TreeMap<>();
        listing.items().forEach(item -> keys.put(item.key(), item));
        replay(listing, keys, listing.revision(), 0);
    }

    private void replay(Listing listing, Map<Key, KeyValue> keys, long after, long position) {
        Query query = new Query.Changes(
                after, position, List.of(listing.range()), List.of(), 1L << random.nextInt(6, 16), true);
        query(query, after, result -> {
            QueryResult.Changes changes = (QueryResult.Changes) result;
            for (Change change : changes.items()) {
                KeyValue now = change.current();
                KeyValue previous = now == null ? keys.remove(change.key()) : keys.put(change.key(), now);
                if (change.previousKnown()) {
                    check(change.previous(), previous);
                } else {
                    require(!unlimited && previous != null, "HistoryIsKept", "%s lacks its previous value", change);
                    simulation.count("unrecorded value replayed");
                }
                check(now, keyAt(change.key(), change.revision()));
                if (now != null
                        && now.value().remaining() >= 1 << 10
                        && simulation.committed.timeOf(now.modRevision()) != 0) {
                    simulation.count("omitted value replayed");
                }
            }
            if (!changes.isCaughtUp()) {
                replay(listing, keys, changes.through(), changes.position());
                return;
            }
            list(new Listing(listing.prefix(), changes.through(), new ArrayList<>()), null, newer -> {
                check(List.copyOf(keys.values()), newer.items());
                simulation.count("list and changes equal a later list");
                later(this::read);
            });
        });
    }

    /** Retries until a server responds. If the revision is unavailable, checks the reason and starts a new read. */
    private void query(Query query, long revision, Consumer<QueryResult> then) {
        if (simulation.healed()) {
            return;
        }
        HistoryStatus before = simulation.committed.history();
        reader.read(
                new Query.Authenticated(simulation.caller(), query),
                result -> {
                    if (result instanceof QueryResult.NoHistory missing) {
                        checkUnavailable(query, revision, missing);
                        later(this::read);
                    } else {
                        require(
                                revision >= before.changesAfter(),
                                "HistoryIsBounded",
                                "%s was served despite %s",
                                query,
                                before);
                        simulation.count("history read");
                        then.accept(result);
                    }
                },
                () -> later(() -> query(query, revision, then)));
    }

    private void checkUnavailable(Query query, long revision, QueryResult.NoHistory missing) {
        simulation.count("history " + missing.reason());
        HistoryStatus now = simulation.committed.history();
        boolean justified = switch (missing.reason()) {
            case DISABLED -> true;
            case FUTURE -> false; // The revision was committed before this linearizable read began.
            case COMPACTED ->
                revision < missing.oldest()
                        && (!unlimited || !now.enabled() || missing.oldest() <= now.oldestRevision());
        };
        require(justified, "HistoryIsKept", "%s gave %s despite %s", query, missing, now);
    }

    private static void check(@Nullable Object read, @Nullable Object expected) {
        require(Objects.equals(read, expected), "PastReadsFollowTheLog", "%s was read instead of %s", read, expected);
    }
}
