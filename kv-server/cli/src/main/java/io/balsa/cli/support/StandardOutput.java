package io.balsa.cli.support;

import io.balsa.base.platform.Pipes;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A standard output that keeps the cause of a failed write, which a plain {@link PrintStream} discards. The cause
 * distinguishes lost output, as on a full disk, from a reader that has seen enough, as in {@code balsa list | head}.
 *
 * <p>A command that prints in a loop stops when {@link #checkError} returns true. It need not report the failure,
 * because the command line calls {@link #loss} after every command. Thread-safe.
 */
public final class StandardOutput extends PrintStream {
    private static final String CANNOT_WRITE = "cannot write to standard output";

    private final Recorder recorder;

    public StandardOutput(OutputStream target) {
        this(new Recorder(target));
    }

    private StandardOutput(Recorder recorder) {
        super(recorder, true, StandardCharsets.UTF_8);
        this.recorder = recorder;
    }

    public static StandardOutput ofProcess() {
        return new StandardOutput(new FileOutputStream(FileDescriptor.out));
    }

    /** Returns an error message if output was lost, or null if all of it was written or the reader closed the pipe. */
    public static @Nullable String loss(PrintStream stream) {
        if (!stream.checkError()) {
            return null;
        }
        IOException cause = failure(stream);
        if (cause == null) {
            return CANNOT_WRITE;
        }
        return Pipes.isClosedByReader(cause) ? null : CANNOT_WRITE + ": " + ExitCodes.oneLine(cause.getMessage());
    }

    /** Returns the cause of the stream's first failed write, or null if none is known. */
    static @Nullable IOException failure(PrintStream stream) {
        return stream instanceof StandardOutput output ? output.recorder.failure : null;
    }

    /** Records the first failure and rejects all later writes, so that the output never has a gap in the middle. */
    private static final class Recorder extends OutputStream {
        private final OutputStream target;
        private volatile @Nullable IOException failure;

        Recorder(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            IOException earlier = failure;
            if (earlier != null) {
                throw earlier;
            }
            try {
                target.write(bytes, from, length);
                target.flush();
            } catch (IOException failed) {
                failure = failed;
                throw failed;
            }
        }
    }
}
