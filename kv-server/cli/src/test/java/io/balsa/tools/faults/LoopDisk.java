package io.balsa.tools.faults;

import io.balsa.testkit.Wait;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An ext4 file system on a dedicated loop device, for injecting disk faults. The faults affect only this mount, and
 * {@link #close} unmounts and detaches it.
 */
public final class LoopDisk implements AutoCloseable {
    private static final String DATA = "data";
    private static final long IMAGE_BYTES = 1L << 30;
    private static final Duration UNMOUNT_MAX = Duration.ofSeconds(5);

    /** Calls EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH, which discards all unflushed data. */
    private static final String SHUTDOWN_SCRIPT =
            "my $flags = pack('i', 2); for (@ARGV) { open(my $d, '<', $_) or die \"$_: $!\\n\";"
                    + " ioctl($d, 0x8004587d, $flags) or die \"$_: $!\\n\" }";

    private final String device;
    private final Path mountPoint;
    private final Path filler;
    private volatile boolean frozen;
    private volatile boolean mounted;

    private LoopDisk(String device, Path mountPoint) {
        this.device = device;
        this.mountPoint = mountPoint;
        this.filler = mountPoint.resolve("filler");
    }

    /** Creates, attaches and mounts a disk image under {@code directory}. */
    public static LoopDisk create(Path directory, String name) throws IOException, InterruptedException {
        Path image = directory.resolve(name + ".img");
        Path mountPoint = Files.createDirectories(directory.resolve(name));
        Files.deleteIfExists(image);
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(IMAGE_BYTES);
        }
        Shell.run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        LoopDisk disk = new LoopDisk(Shell.run("losetup", "-f", "--show", image.toString()), mountPoint);
        try {
            disk.mount();
        } catch (IOException failure) {
            disk.close();
            throw failure;
        }
        return disk;
    }

    /** Returns the path for a server's data directory. */
    public Path data() {
        return mountPoint.resolve(DATA);
    }

    /** Returns the {@link #data()} of the disk that {@link #create} mounts with these arguments. */
    static Path data(Path directory, String name) {
        return directory.resolve(name).resolve(DATA);
    }

    private void mount() throws IOException, InterruptedException {
        Shell.run("mount", "-o", "errors=remount-ro", device, mountPoint.toString());
        mounted = true;
    }

    private void unmount() throws IOException, InterruptedException {
        // A killed process may keep its files open for a moment.
        if (mounted && !Wait.becomesTrue(UNMOUNT_MAX, () -> Shell.succeeds("umount", mountPoint.toString()))) {
            Shell.run("umount", "-l", mountPoint.toString());
        }
        mounted = false;
    }

    /** Throws unless this disk is still mounted, so that a fault never hits another file system. */
    private void checkMounted() throws IOException {
        if (!Files.readString(Path.of("/proc/self/mounts")).contains(device + " " + mountPoint + " ext4 ")) {
            throw new IOException(device + " is not mounted at " + mountPoint);
        }
    }

    /**
     * Simulates a power failure, which loses all unflushed writes. The caller must then kill the processes that use
     * these disks.
     */
    public static void cutPower(List<LoopDisk> disks) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("perl", "-e", SHUTDOWN_SCRIPT));
        for (LoopDisk disk : disks) {
            disk.checkMounted();
            command.add(disk.mountPoint.toString());
        }
        Shell.run(command.toArray(String[]::new));
    }

    /** Remounts the disk after {@link #cutPower}. No process may have a file open on it. */
    public void restorePower() throws IOException, InterruptedException {
        unmount();
        mount();
    }

    /** Blocks all writes until {@link #thaw}. */
    void freeze() throws IOException, InterruptedException {
        checkMounted();
        frozen = true;
        Shell.run("fsfreeze", "-f", mountPoint.toString());
    }

    void thaw() throws IOException, InterruptedException {
        if (frozen) {
            Shell.run("fsfreeze", "-u", mountPoint.toString());
            frozen = false;
        }
    }

    /** Allocates all free space. */
    void fill() throws IOException, InterruptedException {
        checkMounted();
        long free = Files.getFileStore(mountPoint).getUsableSpace();
        // An allocation that is too large fails completely, so keep halving the size.
        for (long piece = free; piece >= 4096; piece /= 2) {
            long length = Files.exists(filler) ? Files.size(filler) : 0;
            Shell.succeeds("fallocate", "-o", "" + length, "-l", "" + piece, filler.toString());
        }
    }

    /** Frees the space that {@link #fill} allocated. */
    void drain() throws IOException {
        Files.deleteIfExists(filler);
    }

    /** Triggers a file system error, after which the kernel remounts the disk read-only. */
    void becomeReadOnly() throws IOException, InterruptedException {
        checkMounted();
        Path trigger = Path.of("/sys/fs/ext4", Path.of(device).getFileName().toString(), "trigger_fs_error");
        Files.writeString(trigger, "1");
    }

    /** Repairs and remounts the disk after {@link #becomeReadOnly}. No process may have a file open on it. */
    void repair() throws IOException, InterruptedException {
        unmount();
        // Exit code 1 means that errors were corrected, which is expected.
        Shell.run("sh", "-c", "e2fsck -p \"$0\"; test $? -le 1", device);
        mount();
    }

    @Override
    public void close() throws IOException {
        try {
            thaw();
            unmount();
            Shell.run("losetup", "-d", device);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }
}
