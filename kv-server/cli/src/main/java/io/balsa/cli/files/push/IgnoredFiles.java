package io.balsa.cli.files.push;

import io.balsa.cli.plan.Values;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Keeps the files that Git ignores, which often hold secrets, out of the store and out of the diff. */
final class IgnoredFiles {
    private IgnoredFiles() {}

    /**
     * Returns the keys whose values must not be printed.
     *
     * @param isChosen whether the user has said what to do with ignored files
     * @throws IOException if the push may include an ignored file that the user has not chosen
     */
    static Predicate<Key> check(SourceDirectory source, boolean isChosen, Consumer<String> warn) throws IOException {
        Set<Key> ignored;
        try {
            ignored = source.ignoredByGit();
        } catch (IOException failure) {
            if (isChosen) {
                warn.accept(
                        "cannot find out which files Git ignores, so no contents are shown: " + failure.getMessage());
                return key -> true;
            }
            throw new IOException(
                    "cannot find out which files Git ignores: " + failure.getMessage()
                            + "; add another user's repository to Git's safe.directory if you trust it, install Git or"
                            + " repair the repository; or use --include-ignored to push every file, even a secret",
                    failure);
        }
        List<Key> pushed = source.files().stream()
                .map(KeyValue::key)
                .filter(ignored::contains)
                .toList();
        if (pushed.size() == source.files().size() && source.isIgnoredAsAWhole()) {
            // The user has named an ignored directory, such as a build's output.
            warn.accept("Git ignores all of these files, so their contents are not shown");
            return key -> true;
        }
        if (!pushed.isEmpty() && !isChosen) {
            boolean isOne = pushed.size() == 1;
            throw new IOException("Git ignores the file for '"
                    + Values.escaped(pushed.getFirst().toString()) + "'"
                    + (isOne ? "" : " and " + (pushed.size() - 1) + " more")
                    + "; use --tracked or --exclude to leave ignored files out, or --include-ignored to push them");
        }
        return ignored::contains;
    }
}
