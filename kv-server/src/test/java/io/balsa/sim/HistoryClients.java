package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.unless;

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

    private final Simulation world;
    private final SplittableRandom random;
    private final SimulatedCaller operator;
    private final SimulatedCaller reader;

    /** Whether the limits are out of reach, so that only the operator makes revisions unavailable. */
    private final boolean roomy;

    private final boolean freezes;
    private final boolean hasLargeValues;

    private @Nullable Listing lastListing;

    /** Returns the clients for half of the seeds. */
    static @Nullable HistoryClients of(Simulation world, long seed) {
        SplittableRandom random = new SplittableRandom(67 * seed);
        return world.allows(Feature.HISTORY) && !world.blind && random.nextBoolean()
                ? new HistoryClients(world, random)
                : null;
    }

    private HistoryClients(Simulation world, SplittableRandom random) {
        this.world = world;
        this.freezes = world.allows(Feature.HISTORY_FREEZE);
        this.hasLargeValues = world.allows(Feature.LARGE_VALUES);
        this.random = random;
        this.operator = new SimulatedCaller(world, "history's operator", random);
        this.reader = new SimulatedCaller(world, "history's reader", random);
        this.roomy = random.nextBoolean();
    }

    void start() {
        later(this::operate);
        later(this::read);
        // The model cannot predict a past read within a transaction once the limits discard history.
        for (int i = 0; i < ETCD_CLIENTS; i++) {
            new SimulatedEtcdClient(world, random.split(), roomy, hasLargeValues).start();
        }
    }

    @Nullable
    Listing lastListing() {
        return lastListing;
    }

    private void later(Runnable next) {
        world.scheduler.in(1 + random.nextLong(Simulation.SECOND / 10), next);
    }

    /** After healing it keeps history off, because trims would keep the cluster from becoming idle. */
    private void operate() {
        boolean enabled = world.committed.history().enabled();
        HistoryCommand command = null;
        if (world.healed()) {
            command = enabled ? new HistoryCommand.Disable() : null;
        } else if (!enabled || random.nextInt(40) == 0) {
            command = roomy
                    ? new HistoryCommand.Enable(0, 0)
                    : new HistoryCommand.Enable(1L << random.nextInt(10, 18), 1_000L * random.nextInt(1, 6));
        } else if (random.nextInt(40) == 0) {
            command =
                    random.nextInt(3) == 0 ? new HistoryCommand.Disable() : new HistoryCommand.Compact(someRevision());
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
                        world.count(name);
                        later(this::operate);
                    },
                    () -> later(this::operate));
        }
    }

    private long someRevision() {
        return Math.max(0, world.committed.revision() - random.nextLong(1L << random.nextInt(10)));
    }

    private void read() {
        if (world.healed()) {
            return;
        }
        long revision = someRevision();
        Key key = world.key(random);
        switch (random.nextInt(4)) {
            case 0 ->
                ask(new Query.At(revision, new Query.Get(key)), revision, result -> {
                    check(((QueryResult.At) result).result(), new QueryResult.One(revision, keyAt(key, revision)));
                    later(this::read);
                });
            case 1 ->
                ask(new Query.Versions(key, revision, 8, 1_000, false), revision, result -> {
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
        return world.committed.keysAt(revision).get(key);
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
            unless(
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
        long expected = world.committed.timeOf(revision);
        if (time != 0 && expected != 0) {
            unless(time == expected, "TimesFollowTheLog", "revision %d has time %d, not %d", revision, time, expected);
            world.count("version with a time");
        }
    }

    /** Reads the remaining pages, each from whichever server answers. */
    private void list(Listing listing, byte @Nullable [] after, Consumer<Listing> then) {
        Query page =
                new Query.Page(listing.range(), after, 1 + random.nextInt(20), Long.MAX_VALUE, false, false, null, 0);
        ask(new Query.At(listing.revision(), page), listing.revision(), result -> {
            QueryResult.Page found = (QueryResult.Page) ((QueryResult.At) result).result();
            listing.items().addAll(found.items());
            if (found.more()) {
                list(listing, found.last(), then);
                return;
            }
            check(
                    listing.items(),
                    world.committed.keysAt(listing.revision()).values().stream()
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
        ask(query, after, result -> {
            QueryResult.Changes changes = (QueryResult.Changes) result;
            for (Change change : changes.items()) {
                KeyValue now = change.current();
                check(change.previous(), now == null ? keys.remove(change.key()) : keys.put(change.key(), now));
                check(now, keyAt(change.key(), change.revision()));
                if (now != null
                        && now.value().remaining() >= 1 << 10
                        && world.committed.timeOf(now.modRevision()) != 0) {
                    world.count("omitted value replayed");
                }
            }
            if (!changes.isCaughtUp()) {
                replay(listing, keys, changes.through(), changes.position());
                return;
            }
            list(new Listing(listing.prefix(), changes.through(), new ArrayList<>()), null, newer -> {
                check(List.copyOf(keys.values()), newer.items());
                world.count("list and changes equal a later list");
                later(this::read);
            });
        });
    }

    /** Retries until a server answers. If the revision is unavailable, it checks the reason and starts over. */
    private void ask(Query query, long revision, Consumer<QueryResult> then) {
        if (world.healed()) {
            return;
        }
        HistoryStatus before = world.committed.history();
        reader.read(
                new Query.Authenticated(world.caller(), query),
                result -> {
                    if (result instanceof QueryResult.NoHistory missing) {
                        checkUnavailable(query, revision, missing);
                        later(this::read);
                    } else {
                        unless(
                                revision >= before.changesAfter(),
                                "HistoryIsBounded",
                                "%s was served despite %s",
                                query,
                                before);
                        world.count("history read");
                        then.accept(result);
                    }
                },
                () -> later(() -> ask(query, revision, then)));
    }

    private void checkUnavailable(Query query, long revision, QueryResult.NoHistory missing) {
        world.count("history " + missing.reason());
        HistoryStatus now = world.committed.history();
        boolean justified = switch (missing.reason()) {
            case DISABLED -> true;
            case FUTURE -> false; // The revision was committed before this linearizable read began.
            case COMPACTED ->
                revision < missing.oldest() && (!roomy || !now.enabled() || missing.oldest() <= now.oldestRevision());
        };
        unless(justified, "HistoryIsKept", "%s gave %s despite %s", query, missing, now);
    }

    private static void check(@Nullable Object read, @Nullable Object expected) {
        unless(Objects.equals(read, expected), "PastReadsFollowTheLog", "%s was read instead of %s", read, expected);
    }
}
