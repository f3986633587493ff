package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.state.BufferedState;
import io.balsa.storage.state.CheckpointObserver;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a process that writes, again and again, and looks at what it left. A kill keeps the system's page cache: it
 * shows that both environments are whole at any moment, not that the disk flushed them.
 */
@Randomized
final class CrashTest {
    private static final int KILLS_MAX = 5;
    private static final int KILLS = RandomInputs.count(2, KILLS_MAX);
    private static final long MAP_BYTES = 1L << 30;
    private static final long TABLE_BYTES = 30_000;
    private static final Pattern SAID = Pattern.compile("(written|checkpointed) (\\d+) \\.");
    private static final NodeId NODE = new NodeId(1);

    @TempDir
    Path directory;

    private enum Load {
        SMALL(500, 50, 0),
        LARGE(60, 4_000, 1 << 20);

        final int keys;
        final int valueBytesMin;
        final long bufferBytes;

        Load(int keys, int valueBytesMin, long bufferBytes) {
            this.keys = keys;
            this.valueBytesMin = valueBytesMin;
            this.bufferBytes = bufferBytes;
        }

        byte[] key(long index) {
            int number = Math.floorMod(index, keys);
            return ("k".repeat(number % 10 == 0 ? 8 * number : 0) + "key " + number).getBytes(StandardCharsets.UTF_8);
        }

        ByteBuffer command(long index) {
            byte[] bytes = new byte[(int) (valueBytesMin + index % 300)];
            new Random(index).nextBytes(bytes);
            return ByteBuffer.wrap(bytes);
        }
    }

    @Test
    void acknowledgedWritesSurviveAKill() throws Exception {
        killRepeatedly(Load.SMALL);
    }

    @Test
    @Tag("slow")
    void overwritesOfLargeValuesSurviveAKill() throws Exception {
        killRepeatedly(Load.LARGE);
    }

    private void killRepeatedly(Load load) throws Exception {
        long seed = RandomInputs.seed();
        System.out.println("CrashTest: seed " + seed);
        Random random = new Random(seed);
        long written = 0;
        long checkpointed = 0;
        for (int kill = 0; kill < KILLS || (checkpointed == 0 && kill < KILLS_MAX); kill++) {
            Process child = ChildJvm.start(Writer.class, List.of(directory.toString(), load.name()));
            try (BufferedReader lines = ChildJvm.lines(child)) {
                int linesUntilKill = 5 + random.nextInt(40);
                String line;
                for (int count = 0; (line = lines.readLine()) != null; count++) {
                    Matcher said = SAID.matcher(line); // The kill may cut the last line.
                    if (said.matches() && said.group(1).equals("written")) {
                        written = Long.parseLong(said.group(2));
                    } else if (said.matches()) {
                        checkpointed = Long.parseLong(said.group(2));
                    }
                    if (count == linesUntilKill) {
                        child.toHandle().destroyForcibly(); // Process's own would close the stream, too.
                    }
                }
            }
            assertThat(child.waitFor()).isEqualTo(128 + 9);
            verify(load, written, checkpointed);
        }
        assertThat(written).isPositive();
        assertThat(checkpointed).isPositive();
    }

    private void verify(Load load, long written, long checkpointed) {
        try (DataDirectory opened = DataDirectory.open(directory, "crash", NODE);
                LmdbLog log = LmdbLog.open(opened, MAP_BYTES, CommitObserver.NONE);
                BufferedState state = BufferedState.open(opened, MAP_BYTES, TABLE_BYTES, CheckpointObserver.NONE)) {
            assertThat(log.last().index()).isGreaterThanOrEqualTo(written);
            assertThat(state.lastApplied()).isBetween(checkpointed, log.last().index());
            assertThat(log.hardState().currentTerm()).isEqualTo(log.last().term());
            List<LogEntry> entries = log.read(1, log.last().index(), Long.MAX_VALUE);
            assertThat(entries).hasSize((int) log.last().index());
            for (LogEntry entry : entries) {
                assertThat(entry.command()).isEqualTo(load.command(entry.index()));
            }
            for (int key = 0; key < load.keys; key++) {
                long latest = state.lastApplied() - Math.floorMod(state.lastApplied() - key, load.keys);
                byte[] expected = latest < 1 ? null : load.command(latest).array();
                assertThat(state.get(load.key(key))).isEqualTo(expected);
            }
            List<byte[]> listed = new ArrayList<>();
            state.scan(new byte[0], null, false, (key, value) -> listed.add(key));
            assertThat(listed)
                    .hasSize((int) Math.min(load.keys, state.lastApplied()))
                    .isSortedAccordingTo(Arrays::compareUnsigned);
        }
    }

    /** The process that is killed: writes, applies what it wrote, and says so after it is durable. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] args) throws IOException {
            Load load = Load.valueOf(args[1]);
            try (DataDirectory opened = DataDirectory.open(Path.of(args[0]), "crash", NODE);
                    LmdbLog log = LmdbLog.open(opened, MAP_BYTES, CommitObserver.NONE);
                    BufferedState state = BufferedState.open(
                            opened, MAP_BYTES, TABLE_BYTES, load.bufferBytes, CheckpointObserver.NONE)) {
                state.setAmpleSpace(true);
                if (state.lastApplied() < log.last().index()) {
                    for (LogEntry entry :
                            log.read(state.lastApplied() + 1, log.last().index(), Long.MAX_VALUE)) {
                        apply(load, state, entry.index());
                    }
                }
                Random random = new Random();
                long checkpointed = 0;
                while (true) {
                    long term = log.hardState().currentTerm() + 1;
                    List<LogEntry> entries = new ArrayList<>();
                    int count = 1 + random.nextInt(40);
                    for (int i = 1; i <= count; i++) {
                        long index = log.last().index() + i;
                        entries.add(new LogEntry(index, term, load.command(index)));
                    }
                    log.write(new HardState(term, NODE), entries);
                    System.out.println("written " + log.last().index() + " .");
                    for (LogEntry entry : entries) {
                        apply(load, state, entry.index());
                    }
                    if (state.durableIndex() != checkpointed) {
                        checkpointed = state.durableIndex();
                        System.out.println("checkpointed " + checkpointed + " .");
                    }
                }
            }
        }

        private static void apply(Load load, BufferedState state, long index) {
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (!state.hasCapacity()) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("no checkpoint finished within a minute");
                }
                Thread.onSpinWait();
            }
            if (load == Load.LARGE) {
                // An overwrite, which defers the checkpoint and must never be visible after a crash.
                state.put(load.key(index), new byte[load.valueBytesMin]);
            }
            state.put(load.key(index), load.command(index).array());
            state.applied(index);
        }
    }
}
