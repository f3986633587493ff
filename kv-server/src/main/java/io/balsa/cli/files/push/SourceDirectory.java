package io.balsa.cli.files.push;

import io.balsa.api.keys.KeyService;
import io.balsa.cli.files.FileNames;
import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.files.SizeLimit;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the files to push. It follows the links that stay inside the directory. */
final class SourceDirectory extends SimpleFileVisitor<Path> {
    private static final String GIT = ".git";

    private final Path root;
    private final FilePrefix prefix;
    private final SizeLimit limit;
    private final SortedMap<Key, KeyValue> files = new TreeMap<>();

    private SourceDirectory(Path root, FilePrefix prefix) {
        this.root = root;
        this.prefix = prefix;
        this.limit = new SizeLimit(root.toString());
    }

    /** Returns the files as entries without revisions. Throws if there are none, or if one cannot be stored. */
    static SortedMap<Key, KeyValue> read(Path directory, FilePrefix prefix) throws IOException {
        SourceDirectory source = new SourceDirectory(directory.toRealPath(), prefix);
        if (!Files.isDirectory(source.root)) {
            throw new NotDirectoryException(directory.toString());
        }
        Files.walkFileTree(source.root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, source);
        if (source.files.isEmpty()) {
            throw new IOException(directory + " contains no files");
        }
        return source.files;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
        if (isSkipped(directory)) {
            return FileVisitResult.SKIP_SUBTREE;
        }
        requireInside(directory);
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        if (isSkipped(file)) {
            return FileVisitResult.CONTINUE;
        }
        if (!attributes.isRegularFile()) {
            throw new IOException(
                    file + (attributes.isSymbolicLink() ? " is a broken link" : " is not a regular file"));
        }
        requireInside(file);
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(KeyService.VALUE_BYTES_MAX + 1);
        }
        if (content.length > KeyService.VALUE_BYTES_MAX) {
            throw new IOException(file + " is too large: the limit is " + (KeyService.VALUE_BYTES_MAX >> 20) + " MiB");
        }
        limit.add(content.length);
        Key key = prefix.key(FileNames.of(root, file));
        files.put(key, new KeyValue(key, ByteBuffer.wrap(content), 0, 0, 0));
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
        return isSkipped(file) ? FileVisitResult.CONTINUE : super.visitFileFailed(file, failure);
    }

    private boolean isSkipped(Path path) {
        String name = String.valueOf(path.getFileName());
        return !path.equals(root) && (name.equals(GIT) || FileNames.isReserved(name));
    }

    /** Also rejects a link into {@code .git}, where CI systems store their credentials. */
    private void requireInside(Path path) throws IOException {
        Path target = path.toRealPath();
        if (!target.startsWith(root)) {
            throw new IOException("the link " + path + " leads outside the directory");
        }
        for (Path segment : root.relativize(target)) {
            if (segment.toString().equalsIgnoreCase(GIT)) {
                throw new IOException("the link " + path + " leads into " + GIT);
            }
        }
    }
}
