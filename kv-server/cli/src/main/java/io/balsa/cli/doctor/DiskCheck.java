package io.balsa.cli.doctor;

import io.balsa.base.platform.FileModes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Checks the type, permissions, free space and flush latency of a data directory's disk. */
final class DiskCheck {
    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
    /** Network and shared file systems, which lack the locking, mmap or fsync semantics that LMDB relies on. */
    private static final Set<String> NETWORK_FILE_SYSTEMS = Set.of(
            "nfs",
            "nfs4",
            "cifs",
            "smb3",
            "smbfs",
            "9p",
            "afs",
            "ceph",
            "fuse.sshfs",
            "fuse.glusterfs",
            "lustre",
            "vboxsf");

    private static final int FLUSHES_MAX = 200;
    private static final long MEASURE_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
    /** The size of each test write, typical of a write to the Raft log. */
    private static final int WRITE_BYTES = 4_096;

    private static final long SLOW_MEDIAN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int WALK_DEPTH = 2;

    private final Path directory;
    private final int electionTimeoutMillis;
    private final long minFreeBytes;

    DiskCheck(Path directory, int electionTimeoutMillis, long minFreeBytes) {
        this.directory = directory.toAbsolutePath();
        this.electionTimeoutMillis = electionTimeoutMillis;
        this.minFreeBytes = minFreeBytes;
    }

    void run(Diagnosis diagnosis) throws IOException {
        Path existing = directory;
        while (!Files.isDirectory(existing)) { // Check the nearest existing parent; the server creates the rest.
            if (Files.exists(existing) || existing.getParent() == null) {
                diagnosis.finding(
                        "data-not-writable",
                        existing.toString(),
                        "the path is not a directory",
                        "Choose another --data-dir.");
                return;
            }
            existing = existing.getParent();
        }
        FileStore store = Files.getFileStore(existing);
        long free = store.getUsableSpace();
        diagnosis.fact("disk", String.format(Locale.ROOT, "%s, %,d MiB free", store.type(), free >> 20));
        type(store.type(), diagnosis);
        if (free < minFreeBytes) {
            diagnosis.finding(
                    "little-room",
                    existing.toString(),
                    String.format(
                            Locale.ROOT,
                            "only %,d MiB are free; below %,d MiB, including reusable pages of its files,"
                                    + " a server rejects writes that add data",
                            free >> 20,
                            minFreeBytes >> 20),
                    "Free disk space, or move the directory to a larger disk. The threshold is set by --min-free-mb.");
        }
        if (Files.isDirectory(directory)) {
            checkPermissions(diagnosis);
        }
        flush(existing, diagnosis);
    }

    private void type(String type, Diagnosis diagnosis) {
        if (IN_MEMORY.contains(type)) {
            diagnosis.finding(
                    "disk-in-memory",
                    directory.toString(),
                    type + " is an in-memory file system, so acknowledged writes are"
                            + " lost if the servers reboot at the same time",
                    "Choose a directory on persistent storage.");
        } else if (NETWORK_FILE_SYSTEMS.contains(type)) {
            diagnosis.finding(
                    "disk-of-others",
                    directory.toString(),
                    type + " is a network or shared file system, on which fsync and memory mapping are unreliable",
                    "Choose a directory on a local disk or a block device.");
        }
    }

    private void checkPermissions(Diagnosis diagnosis) throws IOException {
        for (String part : List.of("log", "state")) {
            Path store = directory.resolve(part);
            if (Files.isReadable(store) && isPublic(directory) && isPublic(store)) {
                diagnosis.finding(
                        "data-readable",
                        store.toString(),
                        "every user of this machine can read the stored keys and values",
                        "chmod 700 " + store);
            }
        }
        String owner = Files.getOwner(directory).getName();
        try (Stream<Path> files = Files.walk(directory, WALK_DEPTH)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                String other = Files.exists(file) ? Files.getOwner(file).getName() : owner;
                if (!other.equals(owner)) {
                    diagnosis.finding(
                            "mixed-owners",
                            file.toString(),
                            "the file belongs to " + other + ", but the data directory belongs to " + owner
                                    + "; the server may have been run as " + other,
                            "chown -R " + owner + " " + directory);
                    return;
                }
            }
        } catch (UncheckedIOException unreadable) {
            diagnosis.finding(
                    "data-not-writable",
                    directory.toString(),
                    "the current user cannot read the entire directory: " + unreadable.getCause(),
                    "Run this command as the server's user, " + owner + ".");
        }
    }

    /** Returns whether users outside the owner and the group can enter the directory. */
    private static boolean isPublic(Path directory) throws IOException {
        return FileModes.areSupported(directory)
                && Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_EXECUTE);
    }

    private void flush(Path existing, Diagnosis diagnosis) {
        long[] nanos;
        try {
            nanos = measure(existing);
        } catch (IOException refused) {
            diagnosis.finding(
                    "data-not-writable",
                    existing.toString(),
                    "cannot write to the directory: " + refused,
                    "Run this command as the server's user, or make that user the owner of the directory.");
            return;
        }
        Arrays.sort(nanos);
        long median = nanos[nanos.length / 2];
        long slow = nanos[nanos.length * 99 / 100];
        String took =
                String.format(Locale.ROOT, "%.2f ms (median), %.2f ms (99th percentile)", median / 1e6, slow / 1e6);
        String limit = "followers may start an election after " + electionTimeoutMillis
                + " ms without a message from the leader";
        diagnosis.fact("a flush takes", took + "; " + limit);
        if (median > SLOW_MEDIAN_NANOS || 2 * slow > TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis)) {
            diagnosis.finding(
                    "slow-disk",
                    directory.toString(),
                    "fsync takes " + took + ". Every write waits for an fsync, and " + limit,
                    "Move other workloads off this disk, or use a faster disk."
                            + " Alternatively, --preset wan increases the election timeout.");
        }
    }

    /** Returns the durations of a series of flushed writes. The file is unlinked first, so that none is left behind. */
    private static long[] measure(Path existing) throws IOException {
        Path file = Files.createTempFile(existing, ".balsa-doctor", "");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            Files.delete(file);
            ByteBuffer bytes = ByteBuffer.allocate(WRITE_BYTES);
            // Preallocate, as the write-ahead log does.
            channel.write(ByteBuffer.allocate(FLUSHES_MAX * WRITE_BYTES));
            channel.force(true);
            long[] nanos = new long[FLUSHES_MAX];
            long start = System.nanoTime();
            int count = 0;
            while (count < FLUSHES_MAX && System.nanoTime() - start < MEASURE_NANOS_MAX) {
                long before = System.nanoTime();
                channel.write(bytes.clear(), (long) count * WRITE_BYTES);
                channel.force(false);
                nanos[count++] = System.nanoTime() - before;
            }
            return Arrays.copyOf(nanos, count);
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
