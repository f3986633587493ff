package io.balsa.report.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseEnd;
import io.balsa.kv.MemoryState;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The history of a real state machine. */
final class LockHistoryTest {
    private static final Key JOB = Key.of("job");

    private long now = 100;
    private boolean isRecent = true;
    private final LockHistory history = new LockHistory(() -> now, () -> isRecent);
    private final KvStateMachine machine = new KvStateMachine(new MemoryState());

    @BeforeEach
    void listen() {
        machine.setHolderListener(history);
    }

    private long apply(Command command) {
        now++;
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command))
                .revision();
    }

    private long acquire(Key lock, String value, long ttlMillis) {
        return apply(new LeaseCommand.Acquire(lock, ttlMillis, 1, UTF_8.encode(value)));
    }

    /** Describes the holds of {@link #JOB}, newest first. The clock starts at 100, and each command adds 1. */
    private List<String> holds() {
        return history.of(JOB, 0).holds().stream()
                .map(LockHistoryTest::describe)
                .toList();
    }

    private static String describe(Hold hold) {
        String holder = new String(hold.value(), UTF_8);
        return holder + " from " + time(hold.startMillis()) + " to " + time(hold.endMillis()) + ": " + hold.state();
    }

    private static String time(long millis) {
        return millis == Hold.UNKNOWN ? "unknown" : Long.toString(millis);
    }

    private HistoryPage page(HistoryPage.Position from, int limit) {
        return HistoryPage.of(history, KeyRange.ofPrefix(Key.of("p/").toBytes()), from, limit);
    }

    private static List<String> holds(HistoryPage page) {
        return page.entries().stream().map(entry -> describe(entry.hold())).toList();
    }

    @Test
    void prefixIsOrderedByTheLastChangeUntilATime() {
        isRecent = false;
        acquire(Key.of("p/0"), "replayed", 5_000);
        isRecent = true;
        long first = acquire(Key.of("p/1"), "a", 5_000);
        acquire(Key.of("p/2"), "b", 5_000);
        acquire(Key.of("q"), "other", 5_000);
        release(first);
        acquire(Key.of("p/1"), "c", 5_000);

        HistoryPage all = page(HistoryPage.Position.first(Long.MAX_VALUE), 4);
        assertThat(holds(all))
                .containsExactly(
                        "c from 106 to unknown: HELD",
                        "a from 102 to 105: RELEASED",
                        "b from 103 to unknown: HELD",
                        "replayed from unknown to unknown: HELD");
        assertThat(all.next()).isNull();
        assertThat(all.knownTimes()).isEqualTo(4);
        assertThat(holds(page(HistoryPage.Position.first(104), 2)))
                .containsExactly("b from 103 to unknown: HELD", "a from 102 to 105: RELEASED");
    }

    @Test
    void pagesListEachHoldOnceWhileHoldsEnd() {
        List<Long> fences = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            now -= i % 3 == 0 ? 0 : 1; // Up to three holds start in the same millisecond.
            fences.add(acquire(Key.of("p/" + i), "a", 5_000));
        }
        List<Long> listed = new ArrayList<>();
        HistoryPage.Position from = HistoryPage.Position.first(Long.MAX_VALUE);
        for (int ended = 0; from != null; ended++) {
            HistoryPage page = page(from, 2);
            page.entries().forEach(entry -> listed.add(entry.hold().fence()));
            release(fences.get(ended));
            from = page.next();
        }
        assertThat(listed).isEqualTo(fences.reversed());
    }

    @Test
    void prefixIsCompleteOnlySinceItsBusiestLockIs() {
        for (int i = 0; i <= LockHistory.HOLDS_PER_LOCK_MAX; i++) {
            release(acquire(Key.of("p/1"), "a", 5_000));
        }
        assertThat(page(HistoryPage.Position.first(now), 1).completeSinceMillis())
                .isEqualTo(102);
    }

    private void release(long fence) {
        apply(new LeaseCommand.Revoke(fence));
    }

    @Test
    void replayOfTheNewestHoldIsIgnored() {
        Key lock = Key.of("replayed");
        ByteBuffer value = ByteBuffer.allocate(0);
        for (int pass = 0; pass < 2; pass++) {
            history.acquired(lock, 1, value, null);
            history.ended(new LeaseEnd(1, null, lock, value, LeaseEnd.Reason.RELEASED, null, null, null));
        }
        assertThat(history.of(lock, 0).holds()).hasSize(1);
    }

    @Test
    void eachHoldLastsFromItsGrantToItsEnd() {
        long first = acquire(JOB, "a", 1_000);
        acquire(JOB, "b", 1_000);
        long third = acquire(JOB, "c", 9_000);
        acquire(JOB, "d", 9_000);
        apply(new Command.Fenced(JOB, first, new LeaseCommand.Revoke(first)));
        apply(new LeaseCommand.Elapsed(2_000));
        apply(new Command.Authenticated(Credential.SERVER, new LeaseCommand.Revoke(third)));

        assertThat(holds())
                .containsExactly(
                        "d from 107 to unknown: HELD",
                        "c from 106 to 107: ABANDONED",
                        "b from 105 to 106: EXPIRED",
                        "a from 101 to 105: RELEASED");
    }

    @Test
    void waitersThatNeverHeldTheLockAreOmitted() {
        acquire(JOB, "holder", 1_000);
        acquire(JOB, "expires at the head", 1_000);
        apply(new LeaseCommand.Revoke(acquire(JOB, "leaves", 1_000)));
        apply(new LeaseCommand.Elapsed(2_000));

        assertThat(holds()).containsExactly("holder from 101 to 105: EXPIRED");
    }

    @Test
    void replayedEventsHaveNoTime() {
        isRecent = false;
        apply(new LeaseCommand.Revoke(acquire(JOB, "a", 1_000)));
        acquire(JOB, "b", 1_000);
        isRecent = true;
        apply(new LeaseCommand.Elapsed(2_000));

        assertThat(holds()).containsExactly("b from unknown to 104: EXPIRED", "a from unknown to unknown: RELEASED");
    }

    @Test
    void snapshotKeepsEarlierHoldsButLeavesAGap() {
        apply(new LeaseCommand.Revoke(acquire(JOB, "a", 1_000)));
        long second = acquire(JOB, "b", 1_000);
        machine.reload();
        apply(new LeaseCommand.Revoke(second));

        assertThat(holds()).containsExactly("b from 103 to 104: RELEASED", "a from 101 to 102: RELEASED");
        assertThat(history.of(JOB, 0).completeSinceMillis()).isEqualTo(103);
    }

    @Test
    void busyLockDisplacesOnlyItsOwnHolds() {
        apply(new LeaseCommand.Revoke(acquire(JOB, "quiet", 1_000)));
        Key busy = Key.of("busy");
        for (int i = 0; i < 5_000; i++) {
            apply(new LeaseCommand.Revoke(acquire(busy, "v".repeat(1_024), 1_000)));
        }

        assertThat(holds()).containsExactly("quiet from 101 to 102: RELEASED");
        assertThat(history.of(JOB, 0).completeSinceMillis()).isEqualTo(100);
        assertThat(history.of(busy, 0).holds()).hasSize(LockHistory.HOLDS_PER_LOCK_MAX);
        assertThat(history.of(busy, 0).completeSinceMillis()).isEqualTo(now - 2 * LockHistory.HOLDS_PER_LOCK_MAX);
    }

    @Test
    void brieflyHeldNamesDoNotDisplaceALostLock() {
        acquire(JOB, "lost", 1_000);
        apply(new LeaseCommand.Elapsed(2_000));
        useNames(50_000, LeaseEnd.Reason.RELEASED);

        assertThat(holds()).containsExactly("lost from 101 to 102: EXPIRED");
        LockHistory.View evicted = history.of(Key.of("RELEASED0"), 0);
        assertThat(evicted.holds()).isEmpty();
        assertThat(evicted.completeSinceMillis()).isBetween(103L, now - 1);
    }

    @Test
    @Tag("slow")
    void aMillionNamesStayWithinTheBound() {
        long empty = liveHeapBytes();
        useNames(500_000, LeaseEnd.Reason.RELEASED);
        useNames(500_000, LeaseEnd.Reason.EXPIRED);

        assertThat(liveHeapBytes() - empty)
                .isBetween(LockHistory.HEAP_BYTES_MAX / 2L, (long) LockHistory.HEAP_BYTES_MAX);
    }

    private void useNames(int count, LeaseEnd.Reason reason) {
        ByteBuffer value = UTF_8.encode("10.0.0.7:8080");
        for (int i = 0; i < count; i++) {
            now++;
            Key name = Key.of(reason.name() + i);
            history.acquired(name, now, value, "user" + i);
            history.ended(new LeaseEnd(now, "user" + i, name, value, reason, null, null, null));
        }
    }

    /** Returns the heap use at the end of a collection. The current use would include the allocation buffers of other threads. */
    private static long liveHeapBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) { // The serial collector compacts completely only every fourth time.
            System.gc();
            long used = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                    .sum();
            least = Math.min(least, used);
        }
        return least;
    }
}
