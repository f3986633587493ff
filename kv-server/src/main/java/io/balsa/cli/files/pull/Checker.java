package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.cli.files.FileErrors;
import io.balsa.cli.files.pull.StoredVersion.CheckResult;
import io.balsa.cli.plan.Values;
import io.balsa.cli.support.ExitCodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the check, and keeps it from rejecting the fix for a bad change.
 *
 * <p>A check may read the installed files instead of the new ones, for example through an absolute include. It then passes a bad
 * change, and rejects every later one. Its failure is therefore ignored if the installed files fail it too, and there is other
 * evidence against them. Without that evidence, a check that is broken or times out would admit every change.
 *
 * <p>A check may also compare both, and demand a higher serial number. It fails on all installed files, so that is no evidence.
 */
final class Checker {
    private final Hooks hooks;
    private final TargetDirectory directory;
    private final Consumer<String> report;
    /** Finds the directory's absolute path in bytes that were decoded as ISO 8859-1. */
    private final Pattern absolutePath;

    private @Nullable FileSet warnedOf;
    private boolean hasWarnedOfPlace;
    /** Whether the check is known to have passed files while they were installed. */
    private boolean canPassInstalled;

    Checker(Hooks hooks, TargetDirectory directory, Consumer<String> report) {
        this.hooks = hooks;
        this.directory = directory;
        this.report = report;
        String paths = Stream.of(directory.root(), directory.givenPath())
                .map(Path::toString)
                .distinct()
                .map(path -> Pattern.quote(latin1(UTF_8.encode(path))))
                .collect(Collectors.joining("|"));
        this.absolutePath = Pattern.compile("(?<![\\w.-])(?:" + paths + ")(?![\\w.-])");
    }

    /** Throws unless the files may be installed. */
    void approve(FileSet wanted, boolean isReloadPending) throws IOException, InterruptedException {
        String command = hooks.checkCommand();
        if (command == null) {
            return;
        }
        warnOfAbsolutePaths(wanted);
        String failure = run(wanted.contents(), wanted.revision());
        StoredVersion installed = directory.current();
        CheckResult known = installed != null && installed.wasCheckedBy(command)
                ? installed.checkResult().orElse(null)
                : null;
        canPassInstalled = known == CheckResult.PASSED || known == CheckResult.FAILED;
        if (failure == null) {
            if (installed != null && known == null) {
                canPassInstalled = run(installed.contents(), wanted.revision()) == null;
            }
            return;
        }
        String failed = "the check of revision " + wanted.revision() + " failed: " + failure;
        if (installed == null
                || !(isReloadPending || installed.checkResult().orElse(null) == CheckResult.FAILED)
                || run(installed.contents(), wanted.revision()) == null) {
            throw new PullException(ExitCodes.CONDITION_FAILED, failed + "; no file was changed; " + wanted.remedies());
        }
        report.accept(failed + "; switching anyway, because the installed files fail it too, and may be the cause");
    }

    /** Checks files again now that they are installed, and records the result for {@link #approve}. */
    void recheck(FileSet files) throws InterruptedException {
        StoredVersion installed = directory.current();
        String command = hooks.checkCommand();
        if (command == null || installed == null) {
            return;
        }
        try {
            String failure = run(files.contents(), files.revision());
            CheckResult ifFailed = canPassInstalled ? CheckResult.FAILED : CheckResult.INCONCLUSIVE;
            installed.recordCheck(failure == null ? CheckResult.PASSED : ifFailed, command);
            if (failure != null && canPassInstalled) {
                report.accept("warning: revision " + files.revision() + " fails the check now that it is installed: "
                        + failure + "; " + files.remedies());
            }
        } catch (IOException failure) {
            report.accept("warning: cannot check the installed files: " + FileErrors.describe(failure));
        }
    }

    private void warnOfAbsolutePaths(FileSet wanted) {
        if (wanted.isSameAs(warnedOf)) {
            return;
        }
        warnedOf = wanted;
        List<String> names = wanted.contents().entrySet().stream()
                .filter(file -> namesDirectory(file.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        if (!names.isEmpty()) {
            report.accept("warning: '" + Values.escaped(names.get(0)) + "'"
                    + (names.size() == 1 ? " names " : " and " + (names.size() - 1) + " more name ")
                    + directory.givenPath() + " by its absolute path, so the check may read the installed files instead"
                    + " of revision " + wanted.revision() + "; use relative paths");
        }
    }

    private boolean namesDirectory(ByteBuffer content) {
        return absolutePath.matcher(latin1(content)).find();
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
                report.accept("warning: a program that walks " + directory.givenPath() + " can find the check's copy"
                        + " there; to prevent that, set TMPDIR to another directory, and run pull as a member of this"
                        + " one's group");
            }
            return hooks.check(copy.files(), revision);
        }
    }
}
