package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Changes;
import io.balsa.client.Codec;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Txn;
import io.balsa.client.TypedCache;
import io.balsa.client.TypedChange;
import io.balsa.client.TypedListener;
import io.balsa.client.TypedValue;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Writes numbers and typos, and follows them with a watch, and with a typed cache whose listeners come late. */
final class CacheWorkload implements Workload {
    private static final Codec<Integer> NUMBERS = Codec.of(
            number -> number.toString().getBytes(StandardCharsets.UTF_8),
            bytes -> Integer.valueOf(new String(bytes, StandardCharsets.UTF_8)));

    private final World world;
    private final String prefix;
    private final Map<BalsaClient, TypedCache<Integer>> caches = new ConcurrentHashMap<>();
    private final List<WatchCopy> watches = new CopyOnWriteArrayList<>();
    private final List<ListenerCopy> listeners = new CopyOnWriteArrayList<>();

    CacheWorkload(World world) {
        this.world = world;
        this.prefix = world.prefix + "config/";
    }

    @Override
    public void open(BalsaClient client) {
        caches.put(client, client.typed(NUMBERS).cached(prefix, CallOption.deadline(World.TTL)));
        for (WatchCopy copy : List.of(new WatchCopy(), new ResettingCopy())) {
            watches.add(copy);
            client.watch(Watched.prefix(prefix).initial(), copy);
        }
    }

    @Override
    public void step(BalsaClient client, Random random) {
        String key = prefix + random.nextInt(3);
        String value = random.nextInt(1_000) + (random.nextInt(4) == 0 ? "l" : "");
        switch (random.nextInt(6)) {
            case 0 -> client.delete(key);
            case 1 -> client.commit(Txn.when().then(Txn.put(key, value), Txn.increment(prefix + "count", 1)));
            case 2 -> {
                ListenerCopy copy = new ListenerCopy(Objects.requireNonNull(caches.get(client)), random.nextInt(3));
                listeners.add(copy);
                copy.cache.onChange(copy);
            }
            default -> client.put(key, value);
        }
    }

    @Override
    public void check(BalsaClient operator) {
        long revision =
                operator.put(prefix + "last", "0", CallOption.exactlyOnce()).modRevision();
        Map<Key, KeyValue> stored =
                operator.list(ListQuery.prefix(prefix)).collect(Collectors.toMap(KeyValue::key, item -> item));
        watches.forEach(watch -> converges(watch.entries, stored));
        for (TypedCache<Integer> cache : caches.values()) {
            world.check(
                    world.time.runUntil(() -> cache.revision() >= revision),
                    Property.WORKS_AGAIN,
                    "a cache stays behind");
            // Exempt, by "Caches" in the client's guide: a key with a bad value keeps its last good one.
            boolean isCurrent = stored.keySet().containsAll(cache.snapshot().keySet())
                    && stored.values().stream()
                            .allMatch(item -> item.valueText().endsWith("l")
                                    || cache.get(item.key())
                                            .map(TypedValue::raw)
                                            .equals(Optional.of(item)));
            world.check(isCurrent, Property.COPIES_AGREE, cache.snapshot() + " instead of " + stored);
        }
        listeners.forEach(listener -> converges(listener.entries, listener.cache.snapshot()));
    }

    private void converges(Map<Key, ?> copy, Map<Key, ?> original) {
        world.check(
                world.hasFailed() || world.time.runUntil(() -> copy.equals(original)),
                Property.COPIES_AGREE,
                copy + " instead of " + original);
    }

    /** Has no reset method, so it depends on the net changes after a gap. */
    private static class WatchCopy implements WatchListener {
        final Map<Key, KeyValue> entries = new ConcurrentHashMap<>();

        @Override
        public void changed(Changes changes) {
            changes.changes()
                    .forEach(change -> entries.compute(
                            change.key(), (key, old) -> change.now().orElse(null)));
        }
    }

    private final class ResettingCopy extends WatchCopy {
        private long revision;

        @Override
        public void changed(Changes changes) {
            world.check(
                    changes.revision() == 0 || changes.revision() > revision,
                    Property.COPIES_AGREE,
                    changes + " after " + revision);
            revision = changes.revision();
            super.changed(changes);
        }

        @Override
        public void reset(long last) {
            entries.clear();
            revision = 0;
        }
    }

    private final class ListenerCopy implements TypedListener<Integer> {
        final TypedCache<Integer> cache;
        final Map<Key, TypedValue<Integer>> entries = new ConcurrentHashMap<>();
        private int failuresLeft;

        ListenerCopy(TypedCache<Integer> cache, int failures) {
            this.cache = cache;
            this.failuresLeft = failures;
        }

        @Override
        public void changed(long revision, List<TypedChange<Integer>> changes) {
            if (failuresLeft-- > 0) {
                throw new NotAppliedException("deadline", "a call of the listener has failed");
            }
            for (TypedChange<Integer> change : changes) {
                Optional<TypedValue<Integer>> known = Optional.ofNullable(entries.get(change.key()));
                world.check(
                        change.previous().equals(known),
                        Property.COPIES_AGREE,
                        "previous is " + change.previous() + " instead of " + known);
                entries.compute(change.key(), (key, old) -> change.now().orElse(null));
            }
        }
    }
}
