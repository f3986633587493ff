package io.balsa.client.internal.recipe;

import io.balsa.client.Changes;
import io.balsa.client.LockOwner;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.protocol.LockChange;
import io.balsa.client.internal.watch.WatchRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports the holders of the locks with a prefix, and then their changes. Listener calls never overlap. */
public final class OwnersWatch implements WatchListener {
    private final Consumer<Map<String, Optional<LockOwner>>> listener;
    private final Map<String, LockOwner> reported = new HashMap<>();
    /** The locks of the listing that is in progress, or null if there is none. */
    private @Nullable Map<String, Optional<LockOwner>> listed = new HashMap<>();

    private boolean hasReported;

    private OwnersWatch(Consumer<Map<String, Optional<LockOwner>>> listener) {
        this.listener = Objects.requireNonNull(listener, "listener is null");
    }

    public static Watch open(ClientParts parts, String prefix, Consumer<Map<String, Optional<LockOwner>>> listener) {
        WatchRequest locks = WatchRequest.lockPrefix(Objects.requireNonNull(prefix, "prefix is null"));
        return parts.watches().open(locks.initial(), new OwnersWatch(listener), () -> {});
    }

    @Override
    public void changed(Changes changes) {
        Map<String, Optional<LockOwner>> owners = listed == null ? new HashMap<>() : listed;
        changes.changes().forEach(change -> owners.put(change.key().toString(), LockChange.owner(change)));
        if (listed == null) {
            report(owners);
        }
    }

    @Override
    public void reset(long revision) {
        listed = new HashMap<>();
    }

    @Override
    public void progress(long revision) {
        Map<String, Optional<LockOwner>> owners = listed;
        if (owners != null) {
            reported.keySet().forEach(name -> owners.putIfAbsent(name, Optional.empty()));
            report(owners);
            listed = null;
        }
    }

    /** Changes no state if the listener throws, because the watch then repeats its call. */
    private void report(Map<String, Optional<LockOwner>> owners) {
        Map<String, Optional<LockOwner>> changed = new TreeMap<>(owners);
        changed.entrySet().removeIf(lock -> lock.getValue().equals(Optional.ofNullable(reported.get(lock.getKey()))));
        if (!changed.isEmpty() || !hasReported) {
            listener.accept(Collections.unmodifiableMap(changed));
        }
        hasReported = true;
        changed.forEach((name, owner) -> reported.compute(name, (_, before) -> owner.orElse(null)));
    }
}
