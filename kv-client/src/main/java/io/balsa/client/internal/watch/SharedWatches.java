package io.balsa.client.internal.watch;

import io.balsa.client.ForbiddenException;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.Supervisor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows many keys, prefixes and locks with few streams, for a client's registrations and waits. A watch cannot change what
 * it selects, so a new topic gets a new stream, which takes over the topics of streams that have room. Thread-safe.
 *
 * <p>Polling would only increase an overload, so a stream that is merely slow fails only while none has worked yet, and only
 * if it is far slower than the last response. A stream also fails if it is denied, or if all servers have failed it.
 */
public final class SharedWatches extends Supervisor.Task {
    /** The servers' limit. */
    private static final int SELECTORS_MAX = 64;
    /** Half of what proxies commonly accept as a request line. */
    private static final int QUERY_CHARS_MAX = 4_000;

    private static final long RETRY_DENIED_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The least time for a stream to return. After an outage, all clients reconnect together. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Watches watches;
    private final BackgroundLog log = new BackgroundLog();

    // Guarded by this.
    private final Map<WatchRequest.Selector, Subscription.Topic> topics = new ConcurrentHashMap<>();
    /** The topics that wait for a stream. They collect while another is starting, so that a burst opens full streams. */
    private final Set<Subscription.Topic> pending = new LinkedHashSet<>();

    /** The topics that need no stream yet, and join the next one. An instance thus starts with one stream for all its work. */
    private final Set<Subscription.Topic> expected = new LinkedHashSet<>();

    private final List<SharedStream> streams = new ArrayList<>();
    private long lastId;
    private boolean hasWarned;
    /** Whether a stream has worked, so that no proxy buffers them. */
    private boolean hasWorked;
    /** Whether a stream has failed since the last one worked, other than by a denial. */
    private boolean isSuspect;

    public SharedWatches(Watches watches) {
        this.watches = watches;
        watches.supervisor.add(this);
    }

    /**
     * Follows a key, at the latest after {@link Subscription#start}.
     *
     * @param listener runs when something may have changed, and must only wake a thread
     */
    public synchronized Subscription ofKey(Key key, Runnable listener) {
        return subscribe(new WatchRequest.Selector("key", key), --lastId, null, listener);
    }

    /** Follows the keys with a prefix, at the latest after {@link Subscription#start}. */
    public synchronized Subscription ofPrefix(Key prefix, Runnable listener) {
        return subscribe(new WatchRequest.Selector("prefix", prefix), --lastId, null, listener);
    }

    /**
     * Follows a lock. The listener learns only of the holder {@code fence}, or of all if that is 0.
     *
     * @param prefix null, or the prefix of an {@link #expectLocks} that covers the lock
     */
    public synchronized Subscription ofLock(String name, @Nullable String prefix, long fence, Runnable listener) {
        long id = fence == 0 ? --lastId : fence;
        Subscription subscription = prefix == null
                ? subscribe(new WatchRequest.Selector("lock", Key.of(name)), id, null, listener)
                : subscribe(new WatchRequest.Selector("lockPrefix", Key.of(prefix)), id, Key.of(name), listener);
        return subscription.start();
    }

    /** Adds a lock to any stream that opens meanwhile, so that a wait for it will need no other. */
    public synchronized Subscription expectLock(String name) {
        return subscribe(new WatchRequest.Selector("lock", Key.of(name)), --lastId, null, () -> {});
    }

    /** Like {@link #expectLock}, for all locks with a prefix. They are one topic, however many are waited for. */
    public synchronized Subscription expectLocks(String prefix) {
        return subscribe(new WatchRequest.Selector("lockPrefix", Key.of(prefix)), --lastId, null, () -> {});
    }

    long nowNanos() {
        return watches.timer.nanoTime();
    }

    /** Returns whether a stream is open, which a further subscription may be able to share. */
    public synchronized boolean isInUse() {
        return !streams.isEmpty();
    }

    private Subscription subscribe(WatchRequest.Selector selector, long id, @Nullable Key lock, Runnable listener) {
        Subscription.Topic topic = topics.computeIfAbsent(selector, Subscription.Topic::new);
        Subscription subscription = new Subscription(this, topic, id, lock, listener);
        if (topic.stream == null && !pending.contains(topic)) {
            expected.add(topic);
        }
        topic.subscriptions.put(id, subscription);
        return subscription;
    }

    synchronized void start(Subscription.Topic topic) {
        try {
            if (expected.contains(topic)) {
                pending.addAll(expected);
                expected.clear();
                openPending();
            }
        } catch (RuntimeException | Error closedOrOutOfMemory) {
            watches.supervisor.report(closedOrOutOfMemory); // The next repair tries again.
        }
    }

    /** A topic stays in its stream until that is replaced, because removing it would need a new one. */
    synchronized void unsubscribe(Subscription subscription) {
        Subscription.Topic topic = subscription.topic;
        if (!topic.subscriptions.remove(subscription.id, subscription) || !topic.subscriptions.isEmpty()) {
            return;
        }
        SharedStream stream = topic.stream;
        if (stream == null) {
            expected.remove(topic);
            pending.remove(topic);
            topics.remove(topic.selector);
        } else if (stream.topics.stream().noneMatch(stream::isUsed)) {
            discard(stream);
        }
    }

    synchronized void streamWorks() {
        hasWorked = true;
        isSuspect = false;
        openPending();
    }

    private void openPending() {
        while (!pending.isEmpty()
                && (pending.size() >= SELECTORS_MAX || streams.stream().noneMatch(this::isStarting))) {
            List<Subscription.Topic> group = new ArrayList<>();
            int chars = 0;
            for (Subscription.Topic topic : pending) {
                if (!group.isEmpty() && !fits(group.size() + 1, chars + queryChars(topic))) {
                    break;
                }
                group.add(topic);
                chars += queryChars(topic);
            }
            for (SharedStream stream : streams) {
                boolean mayMove = group.size() < SELECTORS_MAX
                        && stream.phase != SharedStream.Phase.DENIED
                        && !isStarting(stream);
                List<Subscription.Topic> used = mayMove ? stream.usedTopics() : List.of();
                int more = used.stream().mapToInt(SharedWatches::queryChars).sum();
                if (fits(group.size() + used.size(), chars + more)) {
                    group.addAll(used);
                    chars += more;
                }
            }
            open(group);
        }
    }

    private boolean isStarting(SharedStream stream) {
        return stream.phase == SharedStream.Phase.STARTING && !stream.isFailing;
    }

    private static boolean fits(int selectors, int queryChars) {
        return selectors <= SELECTORS_MAX && queryChars <= QUERY_CHARS_MAX;
    }

    private static int queryChars(Subscription.Topic topic) {
        return "&prefix=".length()
                + RequestTarget.encoded(
                                Objects.requireNonNull(topic.selector.key()).bytes())
                        .length();
    }

    /** Opens a stream for these topics, and closes the streams that they leave unused. */
    private void open(List<Subscription.Topic> group) {
        // Its users need not wait to find out that it fails like the others.
        boolean isFailing =
                isSuspect || group.stream().anyMatch(topic -> topic.stream != null && topic.stream.isFailing);
        SharedStream stream = new SharedStream(this, group, watches.endpoints.cluster(), isFailing);
        List<SharedStream> left = group.stream()
                .map(topic -> topic.stream)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        streams.add(stream);
        for (Subscription.Topic topic : group) {
            topic.stream = stream;
            pending.remove(topic);
        }
        left.stream().filter(old -> old.usedTopics().isEmpty()).forEach(this::discard);
        if (isFailing) {
            stream.wakeAll();
        }
        stream.open(watches);
    }

    private void discard(SharedStream stream) {
        for (Subscription.Topic topic : stream.topics) {
            if (stream.equals(topic.stream)) {
                topics.remove(topic.selector);
                topic.stream = null;
            }
        }
        streams.remove(stream);
        stream.close();
    }

    /** Halves a stream that lacks a permission until the topics that lack it are alone. */
    synchronized void denied(SharedStream stream, NotAppliedException reason) {
        List<Subscription.Topic> used = stream.usedTopics();
        boolean mayConcernSome = reason instanceof ForbiddenException || Problem.isInvalid(reason.code());
        if (mayConcernSome && stream.topics.size() > 1 && !used.isEmpty()) {
            open(used.subList(used.size() / 2, used.size()));
            if (used.size() > 1) {
                open(used.subList(0, used.size() / 2));
            }
        } else if (!used.isEmpty()) {
            stream.phase = SharedStream.Phase.DENIED;
            stream.sinceNanos = nowNanos();
            stream.failure = String.valueOf(reason.getMessage());
            markFailing(stream);
        }
    }

    void markFailing(SharedStream stream) {
        isSuspect |= stream.phase != SharedStream.Phase.DENIED;
        stream.isFailing = true;
        stream.wakeAll();
    }

    @Override
    protected void repair(long unusedNanos) {
        // Waking a virtual thread blocks while the heap is full, so the supervisor must not wait for this object's
        // lock.
        if (!topics.isEmpty()) {
            watches.timer.arm(Duration.ZERO, this::checkAll);
        }
    }

    private synchronized void checkAll() {
        if (watches.isClosing()) {
            return;
        }
        long nowNanos = nowNanos();
        for (int i = streams.size() - 1; i >= 0; i = Math.min(i, streams.size()) - 1) {
            check(streams.get(i), nowNanos);
        }
        warnOnce();
        openPending();
    }

    private void warnOnce() {
        String failure = null;
        for (SharedStream stream : streams) {
            failure = stream.isFailing && stream.failure != null ? stream.failure : failure;
        }
        if (failure != null && !hasWarned && !watches.pacer.isBackingOff()) { // Others report an outage.
            String text = "the watch of this client's registrations and waits fails, so it polls instead: " + failure;
            watches.run(() -> log.warn(text, null));
            hasWarned = true;
        } else if (hasWarned && !isSuspect && streams.stream().noneMatch(stream -> stream.isFailing)) {
            hasWarned = false;
        }
    }

    private void check(SharedStream stream, long nowNanos) {
        boolean isDenied = stream.phase == SharedStream.Phase.DENIED;
        if (stream.isOutdated() || (isDenied && nowNanos - stream.sinceNanos > RETRY_DENIED_NANOS)) {
            List<Subscription.Topic> used = stream.usedTopics();
            if (used.isEmpty()) {
                discard(stream);
            } else {
                open(used);
            }
        } else if (!isDenied) {
            stream.open(watches);
            if (stream.phase == SharedStream.Phase.LIVE || watches.pacer.isBackingOff()) {
                stream.sinceNanos = nowNanos;
            } else if (!stream.isFailing
                    && nowNanos - stream.sinceNanos
                            > Math.max(hasWorked ? RECONNECT_NANOS : 0, watches.pacer.newConnectionNanos())
                    && (stream.failure != null || !hasWorked)) {
                markFailing(stream);
            }
        }
    }
}
