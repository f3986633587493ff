package io.balsa.cli.admin;

import io.balsa.client.BalsaClient;
import io.balsa.storage.backup.BackupHead;
import io.balsa.storage.backup.BackupReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** The size and header of a backup that was downloaded and found intact. */
record VerifiedBackup(long bytes, long records, BackupHead head) {
    private record Checked(long records, BackupHead head) {}

    /** Downloads a backup, and then verifies the file behind {@code out}. */
    static VerifiedBackup toFile(BalsaClient client, OutputStream out, Path file)
            throws IOException, InterruptedException {
        long bytes = client.backup(out);
        try {
            return new VerifiedBackup(bytes, BackupReader.check(file), BackupReader.headOf(file));
        } catch (IOException corrupt) {
            throw unusable(corrupt);
        }
    }

    /** Downloads a backup while another thread verifies a copy of the stream, in constant memory. */
    static VerifiedBackup toStream(BalsaClient client, OutputStream out) throws IOException, InterruptedException {
        Pipe pipe = Pipe.open();
        FutureTask<Checked> checked = new FutureTask<>(() -> check(pipe.source()));
        new Thread(checked, "backup-check").start();
        long bytes;
        try (OutputStream copy = Channels.newOutputStream(pipe.sink())) {
            bytes = client.backup(new Tee(out, copy));
        }
        try {
            return new VerifiedBackup(
                    bytes, checked.get().records(), checked.get().head());
        } catch (ExecutionException corrupt) {
            throw unusable(Objects.requireNonNull(corrupt.getCause()));
        }
    }

    private static Checked check(Pipe.SourceChannel source) throws IOException {
        try (InputStream in = Channels.newInputStream(source)) {
            try {
                BackupReader reader = new BackupReader(in);
                return new Checked(reader.check(), reader.head());
            } catch (IOException corrupt) {
                in.transferTo(OutputStream.nullOutputStream()); // Otherwise a broken pipe would hide the cause.
                throw corrupt;
            }
        }
    }

    private static IOException unusable(Throwable cause) {
        return new IOException("the backup cannot be used: " + cause.getMessage(), cause);
    }

    private static final class Tee extends OutputStream {
        private final OutputStream first;
        private final OutputStream second;

        Tee(OutputStream first, OutputStream second) {
            this.first = first;
            this.second = second;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            first.write(bytes, from, length);
            second.write(bytes, from, length);
        }
    }
}
