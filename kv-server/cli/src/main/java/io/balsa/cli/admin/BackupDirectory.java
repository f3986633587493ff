package io.balsa.cli.admin;

import io.balsa.cli.plan.Values;
import io.balsa.storage.backup.BackupHead;
import io.balsa.storage.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A directory of backups, named by UTC time so that they sort chronologically. */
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
     * Deletes the backups of one cluster that are older than its last {@code count} complete ones. All other files are
     * kept, and do not count. That includes last-resort backups.
     *
     * @param newest the backup just written, which names the cluster, and is kept even if its timestamp is not the latest
     * @param notice receives a message if the directory has backups that no run for this cluster will delete
     * @return the number of complete backups deleted
     */
    int keep(int count, Path newest, Consumer<String> notice) throws IOException {
        List<Path> older;
        try (Stream<Path> files = Files.list(directory)) {
            older = files.filter(file -> !file.equals(newest))
                    .filter(file ->
                            BACKUP_FILE.matcher(file.getFileName().toString()).matches())
                    .filter(file -> !isLastResort(file))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
        String cluster = BackupReader.headOf(newest).clusterUuid();
        List<Path> foreign = new ArrayList<>();
        int kept = 1;
        int deleted = 0;
        for (Path file : older) {
            boolean complete = !isPartial(file);
            if (!isOfCluster(file, cluster)) {
                if (complete) {
                    foreign.add(file);
                }
            } else if (kept < count) {
                kept += complete ? 1 : 0;
            } else {
                Files.deleteIfExists(file);
                deleted += complete ? 1 : 0;
            }
        }
        if (!foreign.isEmpty()) {
            notice.accept(
                    "kept " + Values.count(foreign.size(), "backup") + " of another or an unknown cluster, such as "
                            + foreign.getFirst() + "; delete those that you no longer need");
        }
        return deleted;
    }

    /** Clusters can share a name, so only a UUID shows that a backup belongs to one. */
    private static boolean isOfCluster(Path file, String uuid) {
        return !uuid.isEmpty()
                && headOf(file).filter(head -> head.clusterUuid().equals(uuid)).isPresent();
    }

    private static boolean isPartial(Path file) {
        return file.toString().endsWith(".part");
    }

    private static boolean isLastResort(Path file) {
        return headOf(file).filter(BackupHead::isLastResort).isPresent();
    }

    private static Optional<BackupHead> headOf(Path file) {
        try {
            return Files.isRegularFile(file) ? Optional.of(BackupReader.headOf(file)) : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
