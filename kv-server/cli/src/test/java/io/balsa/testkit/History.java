package io.balsa.testkit;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.testkit.KvHttp.Item;
import io.balsa.testkit.KvHttp.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Records writes and checks reads against them. Thread-safe.
 *
 * <p>Each key has one writer, and the value of its n-th write is derived from n, so a read's value must match its
 * version. That version must be at least the highest one acknowledged or read before the read began, and at most the
 * last one attempted. A key is retired after a write with an unknown outcome.
 */
public final class History {
    public static final String PREFIX = "load/";

    private static final int MESSAGES_PER_KIND_MAX = 12;

    private final Map<String, Register> registers = new ConcurrentHashMap<>();
    private final List<Register> recent = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong wrong = new AtomicLong();

    /** Allocates a new key for values of about {@code valueBytes}. */
    public Register newRegister(int valueBytes) {
        Register register = new Register(PREFIX + next.getAndIncrement(), valueBytes);
        registers.put(register.key, register);
        synchronized (recent) {
            recent.add(register);
        }
        return register;
    }

    /** Returns one of the last {@code among} keys, or null if there is none yet. */
    public @Nullable Register randomRecentRegister(int among) {
        synchronized (recent) {
            if (recent.isEmpty()) {
                return null;
            }
            int back = ThreadLocalRandom.current().nextInt(Math.min(among, recent.size()));
            return recent.get(recent.size() - 1 - back);
        }
    }

    /** Returns the number of acknowledged writes. */
    public long acknowledged() {
        return acknowledged.get();
    }

    /** Returns the number of checked reads. Each key of a full scan counts as one. */
    public long reads() {
        return reads.get();
    }

    /** Returns the number of incorrect reads. */
    public long wrong() {
        return wrong.get();
    }

    /** Returns the number of acknowledged writes that a full scan of some server did not find. */
    public long lost() {
        return registers.values().stream()
                .mapToLong(register -> register.lostWrites)
                .sum();
    }

    /** Records a violation that a scenario has detected. */
    public void violation(String text) {
        synchronized (violations) {
            violations.add(text);
        }
    }

    /** Records a violation, unless the limit for its kind has been reached. */
    private void cappedViolation(String kind, String text) {
        synchronized (violations) {
            if (violations.stream().filter(kept -> kept.startsWith(kind)).count() < MESSAGES_PER_KIND_MAX) {
                violations.add(kind + text);
            }
        }
    }

    /**
     * Returns the violations so far. Only the first few wrong reads and lost writes are listed; the counters include
     * all.
     */
    public List<String> violations() {
        synchronized (violations) {
            return List.copyOf(violations);
        }
    }

    private void wrong(String text) {
        wrong.incrementAndGet();
        cappedViolation("wrong read: ", text);
    }

    /** Checks a full scan of a server, taken after all writes have stopped. */
    public void check(String server, Map<String, Item> content) {
        for (Register register : registers.values()) {
            Item item = content.get(register.key);
            register.check(server, item == null ? 0 : item.version(), item == null ? "" : item.value());
        }
        for (String key : content.keySet()) {
            if (!registers.containsKey(key)) {
                wrong(key + " on " + server + " was never written");
            }
        }
    }

    public enum Read {
        CORRECT,
        WRONG,
        REJECTED
    }

    /** One key and the history of its writes. */
    public final class Register {
        private final String key;
        private final int valueBytes;
        private int acknowledgedWrites;
        private int attemptedWrites;
        private int seenWrites;
        private volatile long lostWrites;
        private boolean closed;

        private Register(String key, int valueBytes) {
            this.key = key;
            this.valueBytes = valueBytes;
        }

        public String key() {
            return key;
        }

        /** Returns the value of the n-th write. */
        public String value(int n) {
            String head = key + "#" + n + "#";
            return head + "x".repeat(Math.max(0, valueBytes - head.length() + n % 64));
        }

        /** Returns false once a write has had an unknown outcome. */
        public synchronized boolean isOpen() {
            return !closed;
        }

        /** Starts the next write, and returns its value. */
        public synchronized String beginWrite() {
            if (closed || attemptedWrites != acknowledgedWrites) {
                throw new IllegalStateException(key + " is being written, or closed");
            }
            attemptedWrites++;
            return value(attemptedWrites);
        }

        public synchronized void endWrite(Outcome outcome) {
            switch (outcome) {
                case APPLIED -> {
                    acknowledgedWrites = attemptedWrites;
                    acknowledged.incrementAndGet();
                }
                case NOT_APPLIED -> {
                    if (seenWrites == attemptedWrites) {
                        wrong(key + " was seen with write " + seenWrites + ", which was rejected");
                    }
                    attemptedWrites = acknowledgedWrites;
                }
                case UNKNOWN -> closed = true;
            }
        }

        /** Returns the lowest version that a read starting now may return. */
        public synchronized int minVersion() {
            return Math.max(acknowledgedWrites, seenWrites);
        }

        private synchronized void check(String server, long version, String value) {
            long missing = minVersion() - version;
            if (missing > 0) {
                lostWrites = Math.max(lostWrites, missing);
                cappedViolation("lost: ", missing + " acknowledged writes of " + key + " on " + server);
            } else {
                checkRead(server, minVersion(), version, value);
            }
        }

        /** Sends a linearizable read and checks its result. The future fails if there is no response. */
        public CompletableFuture<Read> read(KvHttp kv, ServerProcess server) {
            int minVersion = minVersion();
            return kv.get(server.http(), key, "linearizable").thenApply(response -> {
                boolean absent = response.status() == 404
                        && "key_not_found".equals(response.fields().get("code"));
                if (response.status() != 200 && !absent) {
                    return Read.REJECTED;
                }
                long version = absent ? 0 : Long.parseLong(response.fields().getOrDefault("version", "-1"));
                String value = absent ? "" : response.fields().getOrDefault("value", "");
                return checkRead(server.id(), minVersion, version, value) ? Read.CORRECT : Read.WRONG;
            });
        }

        /**
         * Checks the result of a read that has just completed.
         *
         * @param minVersion the value of {@link #minVersion} when the read began
         * @param version the version read, or 0 if the key was absent
         * @return whether the result is valid
         */
        @CanIgnoreReturnValue
        public synchronized boolean checkRead(String server, int minVersion, long version, String value) {
            reads.incrementAndGet();
            String what = key + " on " + server + ": version " + version;
            if (version < minVersion) {
                wrong(what + " is stale, the read began after version " + minVersion);
            } else if (version > attemptedWrites) {
                wrong(what + " of " + attemptedWrites + " writes: one was applied twice, or despite being rejected");
            } else if (version > 0 && !value.equals(value((int) version))) {
                wrong(what + " has an unexpected value: " + value.substring(0, Math.min(60, value.length())));
            } else {
                seenWrites = Math.max(seenWrites, (int) version);
                return true;
            }
            return false;
        }
    }
}
