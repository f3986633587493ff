package io.balsa.cli.plan;

import picocli.CommandLine.Option;

/** The options with which the user allows a change that needs several transactions. Filled by picocli. */
public final class SplitOptions {
    /** What a message advises if a change is too large, and neither option was given. */
    public static final String CHOICES =
            "add --files if the keys are pushed files, so that hosts wait for the whole change,"
                    + " or --non-atomic if clients may see a part of it";

    @Option(
            names = "--files",
            description = "The keys are pushed files. If the change needs several transactions, 'balsa pull' and"
                    + " Spring applications wait for the last one.")
    private boolean files;

    @Option(
            names = "--non-atomic",
            description = "Allow a change that is too large for one transaction. Other clients can see its"
                    + " intermediate states.")
    private boolean nonAtomic;

    public boolean holdsFiles() {
        return files;
    }

    public boolean allowsParts() {
        return nonAtomic;
    }

    /** Returns the advice for a change that only {@code --non-atomic} can apply. */
    public String adviseParts() {
        return "use --non-atomic" + (files ? " instead of --files" : "") + " if clients may see a part of it";
    }
}
