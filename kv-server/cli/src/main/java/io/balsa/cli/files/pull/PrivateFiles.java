package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.base.platform.AtomicFile;
import io.balsa.base.platform.FileModes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/** Creates, flushes and deletes files that only their owner and group can read. */
final class PrivateFiles {
    /** A file system commits concurrent flushes together. */
    private static final int FLUSH_THREADS = 16;

    private static final String FILE_MODE = "rw-r-----";

    private PrivateFiles() {}

    static void createDirectory(Path directory) throws IOException {
        Files.createDirectory(directory, FileModes.initial(directory, "rwxr-x---"));
    }

    static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, FileModes.initial(directory, "rwxr-x---"));
        }
    }

    /** Creates a file, without flushing it. */
    static void create(Path file, ByteBuffer content) throws IOException {
        FileChannel channel = FileModes.createNew(file, FILE_MODE);
        try (channel) {
            while (content.hasRemaining()) {
                channel.write(content);
            }
        } catch (IOException withoutPath) {
            throw cannotWrite(file, withoutPath);
        }
    }

    /** Creates or replaces a file so that it survives a power failure. */
    static void writeAtomically(Path directory, String name, String text) throws IOException {
        Path file = directory.resolve(name);
        try {
            new AtomicFile(file, ".part", FILE_MODE, AtomicFile.Flush.CONTENT_AND_NAME).write(text.getBytes(UTF_8));
        } catch (FileSystemException withPath) {
            throw withPath;
        } catch (IOException withoutPath) {
            throw cannotWrite(file, withoutPath);
        }
    }

    /** Flushes a file or directory. */
    static void flush(Path path) throws IOException {
        FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
        try (channel) {
            channel.force(true);
        } catch (IOException withoutPath) {
            throw cannotWrite(path, withoutPath);
        }
    }

    static void flushAll(List<Path> paths) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(FLUSH_THREADS);
        try {
            CompletableFuture.allOf(paths.stream()
                            .map(path -> CompletableFuture.runAsync(() -> flushUnchecked(path), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof UncheckedIOException unchecked) {
                throw unchecked.getCause();
            }
            throw failure;
        } finally {
            threads.shutdown();
        }
    }

    private static void flushUnchecked(Path path) {
        try {
            flush(path);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static IOException cannotWrite(Path path, IOException cause) {
        return new IOException("cannot write " + path + ": " + cause.getMessage(), cause);
    }

    /** Deletes a tree, except for foreign files and the directories that contain them. Returns whether it deleted anything. */
    static boolean deleteTree(Path path, Predicate<Path> isOwn) throws IOException {
        if (!isOwn.test(path)) {
            return false;
        }
        boolean hasDeleted = false;
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                for (Path child : children) {
                    hasDeleted |= deleteTree(child, isOwn);
                }
            }
        }
        try {
            return Files.deleteIfExists(path);
        } catch (DirectoryNotEmptyException hasForeignFiles) {
            return hasDeleted;
        }
    }
}
