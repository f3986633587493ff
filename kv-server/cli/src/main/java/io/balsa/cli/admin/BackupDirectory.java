package io.balsa.cli.admin;

import io.balsa.storage.backup.BackupHead;
import io.balsa.storage.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
     * Deletes backups that are older than the last {@code count} complete ones. Unrelated files and last-resort
     * backups are kept, and do not count. Backups that {@linkplain #protect may be the last of a cluster} are kept too.
     *
     * @param newest the backup just written, which is kept even if its timestamp is not the latest
     * @param notice receives a message for each old backup that is kept
     * @return the number of complete backups deleted
     */
    int keep(int count, Path newest, Consumer<String> notice) throws IOException {
        List<Path> older = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.filter(file -> !file.equals(newest))
                    .filter(file ->
                            BACKUP_FILE.matcher(file.getFileName().toString()).matches())
                    .filter(file -> !isLastResort(file))
                    .forEach(older::add);
        }
        older.sort(Collections.reverseOrder());
        Map<Path, String> reasonsToKeep = protect(BackupReader.headOf(newest), older);
        int kept = 1;
        int deleted = 0;
        for (Path file : older) {
            boolean complete = !isPartial(file);
            if (kept < count) {
                kept += complete ? 1 : 0;
            } else if (reasonsToKeep.containsKey(file)) {
                notice.accept("kept " + file + ", because " + reasonsToKeep.get(file)
                        + "; delete it when you no longer need it");
            } else {
                Files.deleteIfExists(file);
                deleted += complete ? 1 : 0;
            }
        }
        return deleted;
    }

    /**
     * Finds the backups that may be the last of their cluster, with the reason for each. Clusters can share a name, so
     * their UUIDs are compared. Among backups without one, a falling log index shows that another cluster has begun.
     *
     * @param older the other backups, newest first
     */
    private static Map<Path, String> protect(BackupHead newest, List<Path> older) {
        Map<Path, String> reasons = new HashMap<>();
        Set<List<String>> clusters = new HashSet<>(Set.of(clusterOf(newest)));
        BackupHead next = newest;
        Path nextFile = null;
        for (Path file : older) {
            BackupHead head;
            try {
                if (isPartial(file) || Files.size(file) == 0) {
                    continue;
                }
                head = BackupReader.headOf(file);
            } catch (IOException unreadable) {
                reasons.put(file, "its cluster is unknown (" + unreadable.getMessage() + ")");
                continue;
            }
            boolean lacksUuid = head.clusterUuid().isEmpty();
            if (clusters.add(clusterOf(head))) {
                reasons.put(
                        file,
                        lacksUuid
                                ? "it is the last backup without a cluster UUID, and may be of another cluster"
                                : "it is the last backup of another cluster, " + head.clusterUuid());
            } else if (lacksUuid && head.index() > next.index()) {
                reasons.put(file, "it is the last backup of another cluster with the same name");
                if (nextFile != null) {
                    // Later backups can overtake the old cluster's index, so later runs need this one as evidence.
                    reasons.putIfAbsent(nextFile, "it shows that " + file.getFileName() + " is of another cluster");
                }
            }
            next = head;
            nextFile = file;
        }
        return reasons;
    }

    private static List<String> clusterOf(BackupHead head) {
        return List.of(head.cluster(), head.clusterUuid());
    }

    private static boolean isPartial(Path file) {
        return file.toString().endsWith(".part");
    }

    private static boolean isLastResort(Path file) {
        try {
            return Files.isRegularFile(file) && BackupReader.headOf(file).isLastResort();
        } catch (IOException unreadable) {
            return false;
        }
    }
}
