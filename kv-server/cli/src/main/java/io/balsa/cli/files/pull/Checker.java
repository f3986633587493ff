package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.cli.plan.Values;
import io.balsa.cli.support.ExitCodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the check, and rejects a change that fails it.
 *
 * <p>There is one exception. Through an absolute include, a check reads the installed files instead of the new ones, so it passes a
 * bad change and then fails its fix. A failure is therefore ignored if all of these hold: an installed file names the directory by its
 * absolute path, the last reload has failed, and the installed files fail the check too.
 */
final class Checker {
    /** Matches the start of a comment line. In sudoers and for the C preprocessor, {@code #include} is not one. */
    private static final Pattern COMMENT = Pattern.compile("\\s*#(?!include)");

    private final Hooks hooks;
    private final TargetDirectory directory;
    private final Reporter reporter;
    /** Finds the directory's absolute path in bytes that were decoded as ISO 8859-1. */
    private final Pattern absolutePath;

    private List<String> warnedOf = List.of();
    private boolean hasWarnedOfPlace;

    Checker(Hooks hooks, TargetDirectory directory, Reporter reporter) {
        this.hooks = hooks;
        this.directory = directory;
        this.reporter = reporter;
        String paths = Stream.of(directory.root(), directory.givenPath())
                .map(Path::toString)
                .distinct()
                .map(path -> Pattern.quote(latin1(UTF_8.encode(path))))
                .collect(Collectors.joining("|"));
        this.absolutePath = Pattern.compile("(?<![\\w.-])(?:" + paths + ")(?![\\w.-])");
    }

    /** Throws unless the files may be installed. */
    void approve(FileSet wanted, boolean hasReloadFailed) throws IOException, InterruptedException {
        if (!hooks.hasCheck()) {
            return;
        }
        warnOfAbsolutePaths(wanted);
        String failure = run(wanted.contents(), wanted.revision());
        if (failure == null) {
            return;
        }
        String failed = "the check of revision " + wanted.revision() + " failed: " + failure;
        StoredVersion current = directory.current();
        Map<String, ByteBuffer> installed = current == null ? Map.of() : current.contents();
        boolean suspectsInstalled =
                installed.values().stream().anyMatch(this::namesDirectory) && run(installed, wanted.revision()) != null;
        if (suspectsInstalled && hasReloadFailed) {
            reporter.print(
                    failed + "; switching anyway, because the installed files fail it too, and may be the cause");
            return;
        }
        String remedy = suspectsInstalled
                ? "the installed files fail it too; if they are the cause, stop this pull, and run: "
                        + reporter.pullWithoutCheck() + "; then reload the service, and restart this pull; otherwise "
                : "";
        throw new PullException(
                ExitCodes.CONDITION_FAILED, failed + "; no file was changed; " + remedy + reporter.remedies(wanted));
    }

    /** Warns once for the same names, because a path can be harmless, as in a file that the service does not load. */
    private void warnOfAbsolutePaths(FileSet wanted) {
        List<String> names = wanted.contents().entrySet().stream()
                .filter(file -> namesDirectory(file.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        if (!names.isEmpty() && !names.equals(warnedOf)) {
            warnedOf = names;
            reporter.print("warning: '" + Values.escaped(names.getFirst()) + "'"
                    + (names.size() == 1 ? " names " : " and " + (names.size() - 1) + " more name ")
                    + directory.givenPath() + " by its absolute path, so the check may read the installed files instead"
                    + " of revision " + wanted.revision() + "; use relative paths");
        }
    }

    private boolean namesDirectory(ByteBuffer content) {
        return latin1(content)
                .lines()
                .anyMatch(line -> absolutePath.matcher(line).find()
                        && !COMMENT.matcher(line).lookingAt());
    }

    private static String latin1(ByteBuffer bytes) {
        return ISO_8859_1.decode(bytes.duplicate()).toString();
    }

    /** Returns why the check has failed, or null if it has passed. */
    private @Nullable String run(Map<String, ByteBuffer> contents, long revision)
            throws IOException, InterruptedException {
        try (CheckCopy copy = CheckCopy.create(directory.root(), contents)) {
            if (copy.files().startsWith(directory.root()) && !hasWarnedOfPlace) {
                hasWarnedOfPlace = true;
                reporter.print("warning: a program that walks " + directory.givenPath() + " can find the check's copy"
                        + " there; to prevent that, set TMPDIR to another directory, and run pull as a member of this"
                        + " one's group");
            }
            return hooks.check(copy.files(), revision);
        }
    }
}
