package io.balsa.testkit.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The releases that have recordings, one folder each. */
public final class Releases {
    public static final String FIRST = "2a941bb";
    public static final String NEWEST = "58fbba43";

    /** The first revision after a restore. It is ahead of the clock, which would otherwise determine it. */
    public static final String RESTORED_REVISION = "7000000000000000";

    private static final Path RECORDINGS = Path.of("src/test/resources/released");

    private Releases() {}

    public static List<String> all() throws IOException {
        try (Stream<Path> folders = Files.list(RECORDINGS)) {
            return folders.filter(Files::isDirectory)
                    .map(folder -> folder.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    /** Returns all releases but the newest. Their tests are in the slow tier. */
    public static Stream<String> older() throws IOException {
        return all().stream().filter(commit -> !commit.equals(NEWEST));
    }

    public static Path folder(String commit) {
        return RECORDINGS.resolve(commit);
    }

    /** Returns whether the release has command version 5, token listings and {@code --min-revision}. */
    public static boolean hasVersion5(String commit) {
        return !hasOnlyKeys(commit) && !commit.equals("3fc103a");
    }

    /** Returns whether the release has command version 6: history, ranges in transactions and the etcd port. */
    public static boolean hasVersion6(String commit) {
        return hasVersion5(commit) && !commit.equals("b45940f");
    }

    /** Returns whether the release has command version 7: long keys, passwords and times in history. */
    public static boolean hasVersion7(String commit) {
        return hasVersion6(commit) && !commit.equals("f99d68f") && !commit.equals("008a0bd");
    }

    /** Returns whether the release has command version 8: advancing the revision, and deleting the user operator. */
    public static boolean hasVersion8(String commit) {
        return hasVersion7(commit) && !commit.equals("5b7b62d");
    }

    /** Returns whether the release has command version 9: write sessions. */
    public static boolean hasVersion9(String commit) {
        return hasVersion8(commit)
                && !List.of("fd771f8f", "971c0307", "c2f4f8b2").contains(commit);
    }

    /** Returns whether the release has command version 10: step-downs, and the reasons in the lock history. */
    public static boolean hasVersion10(String commit) {
        return hasVersion9(commit) && !commit.equals("2dc84e28");
    }

    /** Returns whether the release predates transactions, leases, locks, users and backups. */
    public static boolean hasOnlyKeys(String commit) {
        return commit.equals(FIRST);
    }
}
