package io.balsa.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Packs, unpacks and deletes data directories. */
public final class Directories {
    /** Files that are not part of the store; a server creates them if they are missing. */
    private static final Set<String> EXCLUDED = Set.of("native", "lock", "reserve", "audit.log");

    private Directories() {}

    public static void pack(Path directory, Path file) throws IOException {
        Files.createDirectories(file.getParent());
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file));
                Stream<Path> tree = Files.walk(directory)) {
            zip.setLevel(Deflater.BEST_COMPRESSION);
            for (Path found : tree.sorted().toList()) {
                Path name = directory.relativize(found);
                if (Files.isRegularFile(found)
                        && !EXCLUDED.contains(name.getName(0).toString())) {
                    ZipEntry entry = new ZipEntry(name.toString());
                    entry.setLastModifiedTime(FileTime.fromMillis(0));
                    zip.putNextEntry(entry);
                    Files.copy(found, zip);
                }
            }
        }
    }

    public static void unpack(Path file, Path directory) throws IOException {
        try (InputStream in = Files.newInputStream(file);
                ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = directory.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                try (OutputStream out = Files.newOutputStream(target)) {
                    zip.transferTo(out);
                }
            }
        }
    }

    public static void delete(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> tree = Files.walk(directory)) {
            all = tree.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path each : all) {
            Files.deleteIfExists(each);
        }
    }
}
