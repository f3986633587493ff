package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.OS;

/** A file system of a given size, in memory. Without the permission to mount it, the test is skipped. */
public record SmallDisk(Path path) implements AutoCloseable {
    public static SmallDisk mount(Path path, int mebibytes) throws IOException {
        assumeTrue(OS.LINUX.isCurrentOs(), "needs Linux, for tmpfs");
        Files.createDirectories(path);
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", path.toString()), "needs root");
        return new SmallDisk(path);
    }

    public long freeBytes() {
        return path.toFile().getUsableSpace();
    }

    /** Resizes the file system so that this much is free. */
    public void leaveFree(int mebibytes) throws IOException {
        long bytes = path.toFile().getTotalSpace() - freeBytes() + ((long) mebibytes << 20);
        assertThat(run("mount", "-o", "remount,size=" + bytes, path.toString())).isTrue();
    }

    private static boolean run(String... command) throws IOException {
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .onExit()
                        .join()
                        .exitValue()
                == 0;
    }

    @Override
    public void close() throws IOException {
        assertThat(run("umount", "-l", path.toString())).isTrue();
    }
}
