package io.balsa.storage;

import io.balsa.base.platform.Daemons;
import io.balsa.base.platform.Platform;
import io.balsa.node.StorageException;
import io.balsa.report.elections.Election;
import io.balsa.report.elections.ElectionCodec;
import io.balsa.report.elections.ElectionJournal;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.lmdb.Corruption;
import io.balsa.storage.lmdb.Environments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/**
 * Stores the recent elections in a separate LMDB environment. The key is the election's number, and the value is a
 * CRC32C followed by the output of {@link ElectionCodec}. A dedicated thread writes them, so that the Raft thread never
 * waits. The journal is only diagnostic: a corrupt one is renamed, and the server continues if writing fails.
 */
public final class LmdbJournal implements AutoCloseable {
    private static final long MAP_BYTES = Platform.CURRENT.allocatesMaps() ? 8 << 20 : 64 << 20;
    private static final int PENDING_MAX = 64;
    private static final long CLOSE_SECONDS_MAX = 5;

    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> dbi;
    private final Path file;
    private final Consumer<String> warnings;
    private final List<Election> loaded = new ArrayList<>();
    private final ByteBuffer key = ByteBuffer.allocateDirect(Long.BYTES).order(ByteOrder.nativeOrder());
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(PENDING_MAX),
            Daemons.named("balsa-journal"),
            new ThreadPoolExecutor.DiscardOldestPolicy());
    private volatile boolean failed;

    private LmdbJournal(Env<ByteBuffer> env, Path file, Consumer<String> warnings) {
        this.env = env;
        this.file = file;
        this.warnings = warnings;
        this.dbi = Environments.tree(env, DbiFlags.MDB_INTEGERKEY);
        try (Txn<ByteBuffer> txn = env.txnRead();
                Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
            for (boolean found = cursor.first(); found; found = cursor.next()) {
                loaded.add(read(cursor.val()));
            }
        }
    }

    /**
     * Opens or creates the journal. A corrupt journal is renamed and replaced by an empty one.
     *
     * @param warnings receives messages for the operator, on any thread
     * @throws StorageException if the journal can be neither read nor renamed
     */
    public static LmdbJournal open(DataDirectory directory, Consumer<String> warnings) {
        Path path = directory.path().resolve("journal");
        try {
            return open(path, warnings);
        } catch (StorageException | IllegalArgumentException corruption) {
            Path renamed = directory.path().resolve("journal.damaged-" + System.currentTimeMillis());
            warnings.accept("the election journal cannot be read: " + corruption.getMessage() + " It was moved to "
                    + renamed + ", and a new journal was created.");
            try {
                Files.move(path, renamed);
            } catch (IOException failure) {
                throw new StorageException(path + " cannot be renamed: " + failure, failure);
            }
            return open(path, warnings);
        }
    }

    private static LmdbJournal open(Path path, Consumer<String> warnings) {
        Path file = path.resolve("data.mdb");
        try {
            Files.createDirectories(path);
        } catch (IOException failure) {
            throw new StorageException(path + " cannot be created: " + failure, failure);
        }
        Scrub.journal(path); // Verify the entire small file, because a corrupt page can crash LMDB.
        Env<ByteBuffer> env = Environments.open(path, MAP_BYTES, MAP_BYTES, EnvFlags.MDB_NOTLS);
        return Environments.handOver(env, file, () -> new LmdbJournal(env, file, warnings));
    }

    private Election read(ByteBuffer stored) {
        return ElectionCodec.decode(verifiedPayload(file, stored)).getFirst();
    }

    /** Verifies a record's checksum and returns a copy of its payload. */
    static byte[] verifiedPayload(Path file, ByteBuffer stored) {
        if (stored.remaining() < Integer.BYTES) {
            throw Corruption.found(file, "an election record", "invalid size of " + stored.remaining() + " bytes");
        }
        int checksum = stored.order(ByteOrder.BIG_ENDIAN).getInt();
        byte[] bytes = new byte[stored.remaining()];
        stored.get(bytes);
        int computed = checksum(bytes);
        if (checksum != computed) {
            throw Corruption.found(file, "an election record", Corruption.checksums(checksum, computed));
        }
        return bytes;
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** Returns the elections that were stored when the journal was opened, oldest first. */
    public List<Election> loaded() {
        return List.copyOf(loaded);
    }

    /** Saves an election in the background, replacing any with the same number. Thread-safe and non-blocking. */
    public void save(Election election) {
        thread.execute(() -> write(election));
    }

    private void write(Election election) {
        if (failed) {
            return; // The file's contents are undefined after a failed flush.
        }
        byte[] bytes = ElectionCodec.encode(List.of(election));
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            dbi.reserve(txn, keyFor(election.number()), Integer.BYTES + bytes.length)
                    .order(ByteOrder.BIG_ENDIAN)
                    .putInt(checksum(bytes))
                    .put(bytes);
            try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
                while (cursor.first()
                        && cursor.key().order(ByteOrder.nativeOrder()).getLong(0)
                                <= election.number() - ElectionJournal.RECORDS_MAX) {
                    cursor.delete();
                }
            }
            txn.commit();
        } catch (LmdbException failure) {
            failed = true;
            warnings.accept("election history is no longer saved to disk: "
                    + Environments.failed(file, "a commit", failure).getMessage());
        }
    }

    private ByteBuffer keyFor(long number) {
        return key.putLong(0, number);
    }

    /** Waits a few seconds for queued writes, then closes the files. A second call does nothing. */
    @Override
    public void close() {
        if (thread.isShutdown()) {
            return;
        }
        thread.shutdown();
        try {
            if (thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                env.close();
            } // Otherwise leave it open, because closing LMDB during a commit would crash the process.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
