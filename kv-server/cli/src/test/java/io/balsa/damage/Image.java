package io.balsa.damage;

import io.balsa.testkit.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The contents of a data directory, by relative path. A folder's path ends with a slash, and the root's is "/". */
record Image(SortedMap<String, Content> entries) {
    static final String IDENTITY = "/identity";
    static final String LOG = "/log/data.mdb";
    static final String TAIL = "/log/tail";
    static final String STATE = "/state/data.mdb";

    /** A file's length, and its bytes without the trailing zeros that make up most of it. */
    record Content(String bytes, int length) {
        static final Content EMPTY = new Content("", 0);

        static Content of(Path file) throws IOException {
            byte[] all = Files.readAllBytes(file);
            int used = all.length;
            while (used > 0 && all[used - 1] == 0) {
                used--;
            }
            return new Content(new String(all, 0, used, StandardCharsets.ISO_8859_1), all.length);
        }

        Content firstHalf() {
            return new Content(bytes.substring(0, bytes.length() / 2), bytes.length() / 2);
        }
    }

    static Image of(Path directory) throws IOException {
        SortedMap<String, Content> entries = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                String name = path.toString().substring(directory.toString().length());
                if (Files.isDirectory(path)) {
                    entries.put(name + "/", Content.EMPTY);
                } else if (!name.startsWith("/native/")) { // Only the first server of a JVM unpacks libraries.
                    entries.put(name, Content.of(path));
                }
            }
        }
        return new Image(entries);
    }

    void writeTo(Path directory) throws IOException {
        if (Files.exists(directory)) {
            Directories.delete(directory);
        }
        for (Map.Entry<String, Content> entry : entries.entrySet()) {
            Path path = Path.of(directory + entry.getKey());
            if (entry.getKey().endsWith("/")) {
                Files.createDirectories(path);
                continue;
            }
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                file.write(entry.getValue().bytes().getBytes(StandardCharsets.ISO_8859_1));
                file.setLength(entry.getValue().length());
            }
        }
    }

    Content get(String file) {
        return entries.getOrDefault(file, Content.EMPTY);
    }

    boolean contains(String file, String text) {
        return get(file).bytes().contains(text);
    }

    boolean hasSame(String file, Image other) {
        return get(file).equals(other.get(file));
    }

    /** Returns this image with the file or folder at {@code path} taken from {@code source}, which may lack it. */
    Image with(String path, Image source) {
        Predicate<String> isAffected = name -> path.endsWith("/") ? name.startsWith(path) : name.equals(path);
        SortedMap<String, Content> changed = new TreeMap<>(entries);
        changed.keySet().removeIf(isAffected);
        source.entries.keySet().stream().filter(isAffected).forEach(name -> changed.put(name, source.get(name)));
        return new Image(changed);
    }

    Image map(UnaryOperator<Content> change) {
        SortedMap<String, Content> changed = new TreeMap<>(entries);
        changed.replaceAll((name, content) -> change.apply(content));
        return new Image(changed);
    }
}
