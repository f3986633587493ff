package io.balsa.cli.admin;

import io.balsa.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A directory of one cluster's backups, named by UTC time so that they sort chronologically. */
public final class BackupDirectory {
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'balsa-'uuuuMMdd'T'HHmmss'Z.backup'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    /** Matches backup files, including the partial ones left by a killed process. */
    private static final Pattern BACKUP_FILE = Pattern.compile("balsa-\\d{8}T\\d{6}Z\\.backup(\\.part)?");

    private final Path directory;

    public BackupDirectory(Path directory) {
        this.directory = directory;
    }

    /** Returns the creation time of the newest complete backup, or empty if there is none. */
    public Optional<Instant> newest() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !isLastResort(file))
                    .map(file -> file.getFileName().toString())
                    .filter(name -> BACKUP_FILE.matcher(name).matches() && !name.endsWith(".part"))
                    .max(Comparator.naturalOrder())
                    .map(name -> NAME.parse(name, Instant::from));
        }
    }

    Path next(Instant now) {
        return directory.resolve(NAME.format(now));
    }

    /**
     * Deletes backups that are older than the last {@code count} complete ones. Unrelated files and last-resort
     * backups are kept, and do not count.
     *
     * @param newest the backup just written, which is kept even if its timestamp is not the latest
     * @return the number of complete backups deleted
     */
    int keep(int count, Path newest) throws IOException {
        List<Path> older = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.filter(file -> !file.equals(newest))
                    .filter(file ->
                            BACKUP_FILE.matcher(file.getFileName().toString()).matches())
                    .filter(file -> !isLastResort(file))
                    .forEach(older::add);
        }
        older.sort(Collections.reverseOrder());
        int kept = 1;
        int deleted = 0;
        for (Path file : older) {
            boolean complete = !file.toString().endsWith(".part");
            if (kept < count) {
                kept += complete ? 1 : 0;
            } else {
                Files.deleteIfExists(file);
                deleted += complete ? 1 : 0;
            }
        }
        return deleted;
    }

    private static boolean isLastResort(Path file) {
        try {
            return Files.isRegularFile(file) && BackupReader.headOf(file).isLastResort();
        } catch (IOException unreadable) {
            return false;
        }
    }
}
