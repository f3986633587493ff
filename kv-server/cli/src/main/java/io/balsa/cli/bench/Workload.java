package io.balsa.cli.bench;

import java.util.Locale;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The mix of operations that the clients run. */
enum Workload {
    PUTS(Set.of(Kind.PUT)),
    GETS(Set.of(Kind.GET)),
    LOCKS(Set.of(Kind.LOCK)),
    MIX(Set.of(Kind.PUT, Kind.GET, Kind.LOCK));

    /** The type of an operation. */
    enum Kind {
        /** Writes one of up to 1,000 keys. */
        PUT,
        /** Reads one of the same keys, linearizably. */
        GET,
        /** Acquires and releases a lock that no other client uses. */
        LOCK;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int TENTHS = 10;
    private static final int GETS_OF_TEN = 5;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
    private final Set<Kind> kinds;

    Workload(Set<Kind> kinds) {
        this.kinds = kinds;
    }

    boolean has(Kind kind) {
        return kinds.contains(kind);
    }

    /** Picks the next operation. The mixed workload is 50% gets, 40% puts and 10% locks. */
    Kind next(RandomGenerator random) {
        if (this != MIX) {
            return kinds.iterator().next();
        }
        int roll = random.nextInt(TENTHS);
        return roll < GETS_OF_TEN ? Kind.GET : roll < TENTHS - 1 ? Kind.PUT : Kind.LOCK;
    }
}
