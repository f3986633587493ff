package io.balsa.cli.files.pull;

import io.balsa.cli.plan.IncompleteChange;
import io.balsa.cli.support.CommandText;
import io.balsa.client.BalsaClient;
import java.util.function.Consumer;

/** Prints the messages of a pull, and provides the commands with which a person continues after it has stopped. */
record Reporter(BalsaClient client, CommandText pull, Consumer<String> output) {
    void print(String message) {
        output.accept(message);
    }

    /** Returns the advice for a bad change. */
    String remedies(FileSet files) {
        long before = files.revision() - 1;
        // A large change ends with the deletion of its markers, and began several revisions earlier.
        if (files.files().values().stream().allMatch(file -> file.modRevision() < files.revision())) {
            before = IncompleteChange.lastCompleteRevision(client, files.prefix(), before);
        }
        return "push a fix, or run: " + IncompleteChange.rollback(asOperator(), files.prefix(), before);
    }

    CommandText revokeCommand(long trial) {
        return asOperator().other("lease", "revoke", Long.toString(trial));
    }

    /** Also omits the reload, whose text may contain a secret. */
    CommandText pullWithoutCheck() {
        return pull.without("--watch", "--check", "--reload");
    }

    /** Omits the host's token, which normally cannot write. */
    CommandText asOperator() {
        return pull.without("--token-file");
    }
}
