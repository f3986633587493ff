package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** A named pipe whose other end is served by a background thread. */
public record NamedPipe(Path path) {
    public static NamedPipe create(Path path) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("mkfifo", path.toString()).start().waitFor())
                .isZero();
        return new NamedPipe(path);
    }

    /** Reads until the next writer closes the pipe. */
    public Future<byte[]> read() {
        return inBackground(() -> {
            try (InputStream in = new FileInputStream(path.toFile())) {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                for (int next = in.read(); next >= 0; next = in.read()) {
                    bytes.write(next);
                }
                return bytes.toByteArray();
            }
        });
    }

    /** Delivers the bytes to the next reader. */
    public void offer(byte[] bytes) {
        var _ = inBackground(() -> Files.write(path, bytes));
    }

    public void assertIsStillAPipe() throws IOException {
        assertThat(Files.readAttributes(path, BasicFileAttributes.class).isOther())
                .isTrue();
    }

    private static <T> Future<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "named-pipe");
        thread.setDaemon(true);
        thread.start();
        return task;
    }
}
