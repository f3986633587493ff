package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.platform.FileModes;
import io.balsa.platform.Renames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Creates files that survive a power failure, and that only their owner and group can read. */
final class DurableFiles {
    private DurableFiles() {}

    static void createDirectory(Path directory) throws IOException {
        Files.createDirectory(directory, FileModes.initial(directory, "rwxr-x---"));
    }

    /** Creates a file. The caller flushes its directory. */
    static void create(Path file, ByteBuffer content) throws IOException {
        FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                FileModes.initial(file, "rw-r-----"));
        try (channel) {
            while (content.hasRemaining()) {
                channel.write(content);
            }
            channel.force(true);
        } catch (IOException withoutPath) {
            throw new IOException("cannot write " + file + ": " + withoutPath.getMessage(), withoutPath);
        }
    }

    static void writeAtomically(Path directory, String name, String text) throws IOException {
        Path part = directory.resolve(name + ".part");
        Files.deleteIfExists(part);
        create(part, UTF_8.encode(text));
        Renames.atomically(part, directory.resolve(name));
        flush(directory);
    }

    static void flush(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
