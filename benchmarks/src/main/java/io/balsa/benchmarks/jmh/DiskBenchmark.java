package io.balsa.benchmarks.jmh;

import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.LmdbAlone;
import io.balsa.storage.log.LmdbLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures one synchronous commit of a batch to the log, with and without its write-ahead file. The baseline writes as
 * many bytes to a preallocated file, with one {@code fdatasync}. Set {@code balsa.benchmarks.dir} to a directory on the
 * disk to be measured; the default is the current directory.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(2)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 4, time = 1)
public class DiskBenchmark {
    private static final long MAP_BYTES = 1L << 30;
    private static final long KEPT_ENTRIES = 20_000;
    private static final int PLAIN_FILE_BYTES = 64 << 20;
    private static final int PAGE_BYTES = 4096;

    @Param({"1", "256"})
    public int batch;

    private Path directory = Path.of(".");
    private @Nullable DataDirectory data;
    private @Nullable LmdbLog log;
    private @Nullable LmdbLog lmdb;
    private @Nullable FileChannel plain;
    private List<ByteBuffer> commands = List.of();
    private ByteBuffer block = ByteBuffer.allocateDirect(0);
    private long nextIndex = 1;
    private long plainPosition;

    @Setup(Level.Trial)
    public void open() throws IOException {
        directory = TemporaryDirectory.create();
        data = DataDirectory.open(directory.resolve("data"), "benchmark", new NodeId(1));
        log = LmdbLog.open(data, MAP_BYTES, CommitObserver.NONE);
        lmdb = LmdbAlone.open(Files.createDirectory(directory.resolve("lmdb")), MAP_BYTES);
        commands = new ArrayList<>();
        for (int i = 0; i < batch; i++) {
            commands.add(Samples.encodedPut(i).asReadOnlyBuffer());
        }
        plain = FileChannel.open(
                directory.resolve("plain"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        ByteBuffer zeros = ByteBuffer.allocateDirect(1 << 20);
        for (long at = 0; at < PLAIN_FILE_BYTES; at += zeros.capacity()) {
            plain.write(zeros.clear(), at);
        }
        plain.force(true);
        int bytes = batch * commands.getFirst().remaining();
        block = ByteBuffer.allocateDirect((bytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES);
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        if (log != null && lmdb != null && data != null && plain != null) {
            log.close();
            lmdb.close();
            data.close();
            plain.close();
        }
        TemporaryDirectory.delete(directory);
    }

    @Benchmark
    public long logCommit() {
        return append(Objects.requireNonNull(log));
    }

    @Benchmark
    public long lmdbAlone() {
        return append(Objects.requireNonNull(lmdb));
    }

    private long append(LmdbLog open) {
        List<LogEntry> entries = new ArrayList<>(batch);
        for (ByteBuffer command : commands) {
            entries.add(new LogEntry(nextIndex++, 1, command));
        }
        open.write(null, entries);
        if (nextIndex > KEPT_ENTRIES) {
            open.truncateBefore(nextIndex - KEPT_ENTRIES);
        }
        open.prepare(); // Extends the file in advance, as a server does after each turn.
        return nextIndex;
    }

    @Benchmark
    public long plainFile() throws IOException {
        FileChannel open = plain;
        if (open == null) {
            throw new IllegalStateException("not open");
        }
        if (plainPosition + block.capacity() > PLAIN_FILE_BYTES) {
            plainPosition = 0;
        }
        plainPosition += open.write(block.clear(), plainPosition);
        open.force(false);
        return plainPosition;
    }
}
