package io.balsa.cli.support;

import io.balsa.base.platform.AtomicFile;
import io.balsa.base.text.FileTarget;
import io.balsa.base.text.FileTarget.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a backup or export. A regular file is replaced atomically, also behind a symbolic link. Standard
 * output ({@code -}), a pipe or a device receives a stream.
 */
public final class OutputArgument {
    private final String name;
    private final FileTarget target;

    /** Produces the output. */
    public interface Content<T> {
        /**
         * Writes the content, and returns the result for {@link OutputArgument#write}. An exception discards a file.
         *
         * @param out an unbuffered stream, which must stay open
         * @param part the temporary file behind the stream, for verifying the content, or null if there is none
         */
        T write(OutputStream out, @Nullable Path part) throws IOException, InterruptedException;
    }

    /**
     * Checks the destination without opening it.
     *
     * @param name the argument as typed
     * @throws IllegalArgumentException if the destination is unsuitable, or needs {@code force}
     */
    public OutputArgument(Path path, String name, boolean force) throws IOException {
        boolean isDash = name.equals("-");
        this.name = isDash ? "standard output" : name;
        target = isDash ? new FileTarget(path, Kind.STANDARD_OUTPUT) : FileTarget.of(path);
        String problem = switch (target.kind()) {
            case STANDARD_OUTPUT, PIPE -> null;
            case FILE ->
                force || !Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                        ? null
                        : "already exists; use --force to overwrite it";
            case DEVICE -> force ? null : "is a device; use --force to write to it";
            case DIRECTORY -> "is a directory";
            case DESCRIPTOR -> "is not a pipe; use the file's own name, or - for standard output";
        };
        if (problem != null) {
            throw new IllegalArgumentException(name + " " + problem);
        }
    }

    /** Returns the name for messages. */
    public String name() {
        return name;
    }

    /** Returns whether the destination is a regular file. Any other may share standard output, so print nothing there. */
    public boolean isFile() {
        return target.kind() == Kind.FILE;
    }

    public boolean isStandardOutput() {
        return target.kind() == Kind.STANDARD_OUTPUT;
    }

    /** Writes the content and returns its result. Waits for a reader if the destination is a named pipe. */
    public <T> T write(PrintStream standardOutput, Content<T> content) throws IOException, InterruptedException {
        if (isFile()) {
            return writeFile(content);
        }
        if (isStandardOutput()) {
            return content.write(new CheckedOutput(standardOutput), null);
        }
        try (OutputStream out = Files.newOutputStream(target.path(), StandardOpenOption.WRITE)) {
            return content.write(new CheckedOutput(new StandardOutput(out)), null);
        } catch (AccessDeniedException denied) {
            throw new IOException("cannot write to " + name + ": permission denied", denied);
        }
    }

    /** Writes a file that only its owner can read. It is flushed, because older backups may be deleted next. */
    private <T> T writeFile(Content<T> content) throws IOException, InterruptedException {
        AtomicFile file =
                new AtomicFile(target.path(), ".part", "rw-------", AtomicFile.Flush.CONTENT_AND_NAME_IF_POSSIBLE);
        try {
            return file.write(out -> content.write(out, file.draft()));
        } catch (NoSuchFileException | AccessDeniedException failure) {
            if (!file.draft().toString().equals(failure.getFile()) || failure.getOtherFile() != null) {
                throw failure;
            }
            String reason =
                    failure instanceof NoSuchFileException ? "its directory does not exist" : "permission denied";
            throw new IOException("cannot create " + name + ": " + reason, failure);
        }
    }

    /** Reports the write errors that a {@link PrintStream} hides, such as a full disk or a closed pipe. */
    private final class CheckedOutput extends OutputStream {
        private final PrintStream stream;

        CheckedOutput(PrintStream stream) {
            this.stream = stream;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            stream.write(bytes, from, length);
            if (stream.checkError()) {
                IOException cause = StandardOutput.failure(stream);
                String reason = cause == null ? "" : ": " + cause.getMessage();
                throw new IOException("cannot write to " + name + reason + "; the output is incomplete", cause);
            }
        }
    }
}
