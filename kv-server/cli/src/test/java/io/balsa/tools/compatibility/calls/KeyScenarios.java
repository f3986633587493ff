package io.balsa.tools.compatibility.calls;

import static io.balsa.tools.compatibility.calls.Fixture.TTL;
import static io.balsa.tools.compatibility.calls.Fixture.WAIT;
import static io.balsa.tools.compatibility.calls.Scenario.call;

import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Txn;
import io.balsa.client.TypedCache;
import io.balsa.client.TypedListener;
import io.balsa.client.TypedValue;
import io.balsa.client.WatchListener;
import java.util.ArrayList;
import java.util.List;

/** The calls on keys. A write returns its version where it can, which shows whether it was applied twice. */
final class KeyScenarios {
    private KeyScenarios() {}

    static List<Scenario> writes() {
        return List.of(
                call(
                        "put-new",
                        1,
                        f -> f.either(
                                        () -> f.client.put(f.absent, "2", f.write()),
                                        () -> f.client.putAsync(f.absent, "2", f.write()))
                                .version()),
                call(
                        "put-existing",
                        2,
                        f -> f.either(
                                        () -> f.client.put(f.present, "2", f.write()),
                                        () -> f.client.putAsync(f.present, "2", f.write()))
                                .version()),
                call(
                        "create-new",
                        1,
                        f -> f.either(
                                        () -> f.client.create(f.absent, "2", f.write()),
                                        () -> f.client.createAsync(f.absent, "2", f.write()))
                                .version()),
                call(
                        "create-existing",
                        "precondition_failed",
                        f -> f.either(
                                () -> f.client.create(f.present, "2", f.write()),
                                () -> f.client.createAsync(f.present, "2", f.write()))),
                call(
                        "update-existing",
                        2,
                        f -> f.either(
                                        () -> f.client.update(f.present, "2", f.write()),
                                        () -> f.client.updateAsync(f.present, "2", f.write()))
                                .version()),
                call(
                        "update-absent",
                        "precondition_failed",
                        f -> f.either(
                                () -> f.client.update(f.absent, "2", f.write()),
                                () -> f.client.updateAsync(f.absent, "2", f.write()))),
                call(
                        "compare-and-set",
                        2,
                        f -> f.either(
                                        () -> f.client.compareAndSet(f.present, "2", f.revision, f.write()),
                                        () -> f.client.compareAndSetAsync(f.present, "2", f.revision, f.write()))
                                .version()),
                call(
                        "compare-and-set-stale",
                        "precondition_failed",
                        f -> f.either(
                                () -> f.client.compareAndSet(f.present, "2", f.revision + 1, f.write()),
                                () -> f.client.compareAndSetAsync(f.present, "2", f.revision + 1, f.write()))),
                call("append", 1, f -> {
                    f.either(
                            () -> f.client.append(f.absent + "/", "2", f.write()),
                            () -> f.client.appendAsync(f.absent + "/", "2", f.write()));
                    return f.peer.count(ListQuery.prefix(f.absent)).keys();
                }));
    }

    static List<Scenario> guardedWrites() {
        return List.of(
                call("put-with-ttl", 1, f -> {
                    CallOption[] options = f.write(CallOption.ttl(TTL));
                    return f.either(
                                    () -> f.client.put(f.absent, "2", options),
                                    () -> f.client.putAsync(f.absent, "2", options))
                            .version();
                }),
                call("put-with-lease", 1, f -> {
                    CallOption[] options = f.write(CallOption.lease(f.liveLease()));
                    return f.either(
                                    () -> f.client.put(f.absent, "2", options),
                                    () -> f.client.putAsync(f.absent, "2", options))
                            .version();
                }),
                call("put-with-ended-lease", "lease_not_found", f -> {
                    CallOption[] options = f.write(CallOption.lease(f.endedLease()));
                    return f.either(
                            () -> f.client.put(f.absent, "2", options),
                            () -> f.client.putAsync(f.absent, "2", options));
                }),
                call("put-with-fence", 1, f -> {
                    CallOption[] options =
                            f.write(CallOption.fence(f.name, f.heldByPeer().fence()));
                    return f.either(
                                    () -> f.client.put(f.absent, "2", options),
                                    () -> f.client.putAsync(f.absent, "2", options))
                            .version();
                }),
                call("put-with-lost-fence", "fence_lost", f -> {
                    CallOption[] options = f.write(CallOption.fence(f.name, f.formerFence()));
                    return f.either(
                            () -> f.client.put(f.absent, "2", options),
                            () -> f.client.putAsync(f.absent, "2", options));
                }));
    }

    static List<Scenario> deletes() {
        return List.of(
                call(
                        "delete-existing",
                        true,
                        f -> f.either(
                                () -> f.client.delete(f.present, f.write()),
                                () -> f.client.deleteAsync(f.present, f.write()))),
                call(
                        "delete-absent",
                        false,
                        f -> f.either(
                                () -> f.client.delete(f.absent, f.write()),
                                () -> f.client.deleteAsync(f.absent, f.write()))),
                call("delete-if", true, f -> deleteIf(f, f.revision)),
                call("delete-if-stale", "precondition_failed", f -> deleteIf(f, f.revision + 1)),
                call(
                        "delete-prefix",
                        1,
                        f -> f.either(
                                () -> f.client.deletePrefix(f.name, f.write()),
                                () -> f.client.deletePrefixAsync(f.name, f.write()))));
    }

    static List<Scenario> transactions() {
        return List.of(
                call("commit", 2, f -> {
                    Txn txn = Txn.when(Txn.present(f.present)).then(Txn.increment(f.present, 1));
                    return f.either(() -> f.client.commit(txn, f.write()), () -> f.client.commitAsync(txn, f.write()))
                            .number(0);
                }),
                call("commit-otherwise", false, f -> {
                    Txn txn = Txn.when(Txn.absent(f.present)).then(Txn.delete(f.present));
                    return f.either(() -> f.client.commit(txn, f.write()), () -> f.client.commitAsync(txn, f.write()))
                            .succeeded();
                }),
                call(
                        "counter-add",
                        2,
                        f -> f.either(
                                () -> f.client.counter(f.present).add(1, f.write()),
                                () -> f.client.counter(f.present).addAsync(1, f.write()))),
                call("counter-add-to-text", "not_a_number", f -> {
                    f.peer.put(f.present, "text");
                    return f.either(
                            () -> f.client.counter(f.present).add(1, f.write()),
                            () -> f.client.counter(f.present).addAsync(1, f.write()));
                }),
                call(
                        "counter-get",
                        1,
                        f -> f.either(
                                () -> f.client.counter(f.present).get(),
                                () -> f.client.counter(f.present).getAsync())));
    }

    static List<Scenario> reads() {
        return List.of(
                call(
                        "get-existing",
                        1,
                        f -> f.either(() -> f.client.get(f.present), () -> f.client.getAsync(f.present))
                                .orElseThrow()
                                .valueText()),
                call(
                        "get-absent",
                        true,
                        f -> f.either(() -> f.client.get(f.absent), () -> f.client.getAsync(f.absent))
                                .isEmpty()),
                call("refresh-unchanged", 1, f -> {
                    KeyValue old = f.peer.get(f.present).orElseThrow();
                    return f.either(() -> f.client.refresh(old), () -> f.client.refreshAsync(old))
                            .orElseThrow()
                            .valueText();
                }),
                call("refresh-changed", 2, f -> {
                    KeyValue old = f.peer.get(f.present).orElseThrow();
                    f.peer.put(f.present, "2");
                    return f.either(() -> f.client.refresh(old), () -> f.client.refreshAsync(old))
                            .orElseThrow()
                            .valueText();
                }),
                call("refresh-deleted", true, f -> {
                    KeyValue old = f.peer.get(f.present).orElseThrow();
                    f.peer.delete(f.present);
                    return f.either(() -> f.client.refresh(old), () -> f.client.refreshAsync(old))
                            .isEmpty();
                }),
                call(
                        "list-page",
                        1,
                        f -> f.either(() -> f.client.listPage(f.listing()), () -> f.client.listPageAsync(f.listing()))
                                .items()
                                .size()),
                call("list", 1, f -> f.client.list(f.listing()).count()),
                call(
                        "list-with-buffer",
                        1,
                        f -> f.client
                                .listWithBuffer(f.listing(), new ArrayList<>())
                                .entries()
                                .count()),
                call("scan", 1, f -> f.client.scan(f.listing()).count()),
                call(
                        "count",
                        1,
                        f -> f.either(() -> f.client.count(f.listing()), () -> f.client.countAsync(f.listing()))
                                .keys()));
    }

    static List<Scenario> typed() {
        return List.of(
                call(
                        "typed-get",
                        1,
                        f -> f.either(
                                        () -> f.typed().get(f.present),
                                        () -> f.typed().getAsync(f.present))
                                .orElseThrow()
                                .value()),
                call("typed-refresh", 1, f -> {
                    TypedValue<String> old = f.typedByPeer();
                    return f.either(
                                    () -> f.typed().refresh(old),
                                    () -> f.typed().refreshAsync(old))
                            .orElseThrow()
                            .value();
                }),
                call(
                        "typed-put",
                        2,
                        f -> f.either(
                                        () -> f.typed().put(f.present, "2", f.write()),
                                        () -> f.typed().putAsync(f.present, "2", f.write()))
                                .version()),
                call(
                        "typed-create",
                        1,
                        f -> f.either(
                                        () -> f.typed().create(f.absent, "2", f.write()),
                                        () -> f.typed().createAsync(f.absent, "2", f.write()))
                                .version()),
                call("typed-compare-and-set", 2, f -> {
                    TypedValue<String> old = f.typedByPeer();
                    return f.either(
                                    () -> f.typed().compareAndSet(old, "2", f.write()),
                                    () -> f.typed().compareAndSetAsync(old, "2", f.write()))
                            .version();
                }),
                call("typed-scan", 1, f -> f.typed().scan(f.listing()).count()),
                call("typed-list", 1, f -> f.typed().list(f.listing()).count()));
    }

    static List<Scenario> watches() {
        return List.of(
                call("watch", 1, f -> {
                    WatchListener listener =
                            changes -> f.events.add(changes.changes().size());
                    f.either(
                            () -> f.client.watch(f.watched(), listener),
                            () -> f.client.watchAsync(f.watched(), listener));
                    return f.nextEvent();
                }),
                call("typed-watch", 1, f -> {
                    TypedListener<String> listener = (revision, changes) -> f.events.add(changes.size());
                    f.either(
                            () -> f.typed().watch(f.watched(), listener),
                            () -> f.typed().watchAsync(f.watched(), listener));
                    return f.nextEvent();
                }),
                call("cached", 2, f -> {
                    CachedPrefix cache = f.either(() -> f.client.cached(f.name), () -> f.client.cachedAsync(f.name));
                    cache.await(f.peer.put(f.present, "2").modRevision(), WAIT);
                    return cache.get(f.present).orElseThrow().valueText();
                }),
                call("typed-cached", 2, f -> {
                    TypedCache<String> cache = f.either(
                            () -> f.typed().cached(f.name), () -> f.typed().cachedAsync(f.name));
                    cache.await(f.peer.put(f.present, "2").modRevision(), WAIT);
                    return cache.get(f.present).orElseThrow().value();
                }));
    }

    private static boolean deleteIf(Fixture f, long revision) {
        return f.either(
                () -> {
                    f.client.deleteIf(f.present, revision, f.write());
                    return true;
                },
                () -> f.client.deleteIfAsync(f.present, revision, f.write()).thenApply(unused -> true));
    }
}
