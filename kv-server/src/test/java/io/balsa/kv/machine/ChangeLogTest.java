package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.base.platform.NativeMemory;
import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.kv.Change;
import io.balsa.kv.Key;
import io.balsa.kv.RandomCommands;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
    private static final long BYTES_MAX = 4 << 10;
    private static final int VALUE_AT = 24;

    private final List<Change> told = new ArrayList<>();

    private static byte[] record(String key) {
        return Tables.keyRecord(Key.of(key));
    }

    private void put(ChangeLog log, long revision, String key, byte[] value) {
        byte[] record = Tables.keyValueRecord(revision, revision, 1, 0, ByteBuffer.wrap(value));
        log.changed(revision, record(key), record);
        told.add(new Change(revision, Key.of(key), Tables.keyValue(Key.of(key), record, true)));
    }

    private void remove(ChangeLog log, long revision, String key) {
        log.changed(revision, record(key), null);
        told.add(new Change(revision, Key.of(key), null));
    }

    private List<Change> behind(long revision) {
        return told.stream().filter(change -> change.revision() > revision).toList();
    }

    private static List<Change> read(ChangeReader reader) {
        List<Change> read = new ArrayList<>();
        while (reader.next(reader.end())) {
            read.add(reader.change());
        }
        return read;
    }

    /** Whatever it has not forgotten is read as it was written, from any revision on. */
    @Test
    @Randomized
    void retainedChangesMatchAListModel() {
        long seed = RandomCommands.seed("ChangeLogTest");
        Random random = new Random(seed);
        for (int round = 0; round < RandomInputs.count(20, 60); round++) {
            told.clear();
            ChangeLog log = new ChangeLog(BYTES_MAX);
            ChangeReader reader = new ChangeReader(log);
            long revision = random.nextInt(2) * 1_000L;
            log.replaced(revision);
            for (int step = 0; step < 300; step++) {
                revision++;
                int changes = random.nextInt(8) == 0 ? 1 + random.nextInt(60) : 1;
                for (int i = 0; i < changes; i++) {
                    if (random.nextBoolean()) {
                        remove(log, revision, "key " + i);
                    } else {
                        put(log, revision, "key " + i, new byte[random.nextInt(random.nextInt(30) == 0 ? 9_000 : 40)]);
                    }
                }
                if (random.nextInt(3) > 0) {
                    continue;
                }
                log.publish(revision);
                if (random.nextInt(40) == 0) {
                    revision += random.nextInt(2);
                    log.replaced(revision);
                    assertThat(log.evictedRevision()).isLessThanOrEqualTo(revision);
                }
                checkAll(log, reader, revision, random);
            }
        }
    }

    private void checkAll(ChangeLog log, ChangeReader reader, long revision, Random random) {
        assertThat(log.revision()).isEqualTo(revision);
        long forgotten = log.evictedRevision();
        for (long from : new long[] {forgotten, revision - 1, revision, forgotten + random.nextInt(9)}) {
            long asked = Math.min(from, revision);
            assertThat(reader.moveAfter(asked))
                    .as("behind %s, without %s", asked, forgotten)
                    .isEqualTo(asked >= forgotten);
            if (asked >= forgotten) {
                assertThat(read(reader)).isEqualTo(behind(asked));
                assertThat(reader.isLost()).isFalse();
            }
        }
        if (forgotten > 0) {
            assertThat(reader.moveAfter(forgotten - 1)).isFalse();
        }
    }

    @Test
    void latestRevisionIsRetainedEvenAboveTheSizeLimit() {
        ChangeLog log = new ChangeLog(BYTES_MAX);
        put(log, 1, "small", new byte[3]);
        for (int i = 0; i < 1_000; i++) {
            remove(log, 2, "key " + i);
        }
        put(log, 2, "large", new byte[100_000]);
        log.publish(2);
        ChangeReader reader = new ChangeReader(log);
        assertThat(log.evictedRevision()).isLessThan(2);
        assertThat(reader.moveAfter(1)).isTrue();
        assertThat(read(reader)).isEqualTo(behind(1));
        for (int i = 0; i < 200; i++) {
            put(log, 3 + i, "small", new byte[3]);
        }
        log.publish(202);
        assertThat(log.evictedRevision()).as("it shrinks again").isGreaterThan(2);
    }

    @Test
    void unpublishedChangesAreInvisibleToReaders() {
        ChangeLog log = new ChangeLog(BYTES_MAX);
        ChangeReader reader = new ChangeReader(log);
        put(log, 1, "a", new byte[1]);
        assertThat(reader.moveAfter(0)).isTrue();
        assertThat(read(reader)).isEmpty();
        assertThat(log.publish(1)).isTrue();
        assertThat(log.publish(1)).isFalse();
        assertThat(read(reader)).isEqualTo(behind(0));
    }

    /** Its place looks like the end of the new log. */
    @Test
    void caughtUpReaderLosesItsPositionWhenTheStoreStateIsReplacedAtALaterRevision() {
        ChangeLog log = new ChangeLog(BYTES_MAX);
        ChangeReader reader = new ChangeReader(log);
        put(log, 1, "a", new byte[1]);
        log.publish(1);
        read(reader);
        log.replaced(7);
        assertThat(log.publish(7)).as("readers are to look").isTrue();
        assertThat(reader.next(reader.end())).isFalse();
        assertThat(reader.isLost()).isTrue();
        assertThat(reader.moveAfter(1)).isFalse();
        assertThat(reader.moveAfter(7)).isTrue();
    }

    @Test
    void replacingTheStateAtTheSameRevisionKeepsReaderPositions() {
        ChangeLog log = new ChangeLog(BYTES_MAX);
        ChangeReader reader = new ChangeReader(log);
        put(log, 1, "a", new byte[1]);
        log.publish(1);
        log.replaced(1);
        assertThat(read(reader)).isEqualTo(behind(0));
    }

    /** A reader on another thread sees whole changes, in order, or is told that it was too slow. */
    @Test
    void concurrentReaderSeesCompleteChangesInOrderWhileBlocksAreFreed() throws InterruptedException {
        ChangeLog log = new ChangeLog(64 << 10, new ChangeLog.Memory(NativeMemory::allocate, NativeMemory::free));
        AtomicBoolean done = new AtomicBoolean();
        AtomicLong read = new AtomicLong();
        AtomicReference<String> wrong = new AtomicReference<>("it threw");
        Thread slow = new Thread(() -> wrong.set(readBeside(log, done, read)));
        slow.start();
        byte[] value = new byte[3_000];
        // A busy machine may begin with the reader only after that.
        for (int revision = 1; revision <= 400_000 || (read.get() == 0 && revision < 100_000_000); revision++) {
            log.setBytesMax(revision % 2_000 < 1_000 ? 64 << 10 : 16 << 10);
            int length = revision % 50 == 0 ? value.length : 8 + revision % 40;
            byte[] record = Tables.keyValueRecord(1, revision, 1, 0, ByteBuffer.wrap(value, 0, length));
            for (int i = VALUE_AT; i < record.length; i++) {
                record[i] = (byte) revision;
            }
            log.changed(revision, record("key"), record);
            log.publish(revision);
        }
        done.set(true);
        slow.join();
        assertThat(wrong).hasValue("");
        assertThat(read).hasPositiveValue();
    }

    /** Returns what was wrong. */
    private static String readBeside(ChangeLog log, AtomicBoolean done, AtomicLong read) {
        ChangeReader reader = new ChangeReader(log);
        long last = 0;
        while (!done.get() || last < log.revision()) {
            if (reader.next(reader.end())) {
                Change change = reader.change();
                ByteBuffer value = change.current() == null
                        ? ByteBuffer.allocate(0)
                        : change.current().value();
                if (change.revision() != last + 1) {
                    return change.revision() + " follows " + last;
                }
                last++;
                read.incrementAndGet();
                while (value.hasRemaining()) {
                    if (value.get() != (byte) last) {
                        return "the value of " + last + " is torn";
                    }
                }
            } else if (reader.isLost()) {
                do {
                    last = log.revision();
                } while (!reader.moveAfter(last));
            }
        }
        return "";
    }

    @Test
    void blocksAreReusedWithinTheLimitAndFreedBeyondIt() {
        long[] freedBytes = {0};
        ChangeLog log = new ChangeLog(
                BYTES_MAX, new ChangeLog.Memory(ByteBuffer::allocate, buffer -> freedBytes[0] += buffer.capacity()));
        for (int revision = 1; revision <= 200; revision++) {
            put(log, revision, "spans several blocks", new byte[600]);
        }
        log.replaced(300);
        assertThat(freedBytes[0]).isZero();

        log.setBytesMax(BYTES_MAX / 4);
        put(log, 301, "small", new byte[1]);
        log.publish(301);
        assertThat(freedBytes[0]).isEqualTo(BYTES_MAX / 4 * 3);

        log.close();
        assertThat(freedBytes[0]).isEqualTo(BYTES_MAX);
        assertThat(new ChangeReader(log).moveAfter(300)).isFalse();
    }
}
