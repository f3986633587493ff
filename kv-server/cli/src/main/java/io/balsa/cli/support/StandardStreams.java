package io.balsa.cli.support;

import java.io.InputStream;
import java.io.PrintStream;

/** The binary standard input and output that the top-level command provides to its subcommands. */
public interface StandardStreams {
    InputStream in();

    /** Returns the stream for raw values. Text goes through picocli's writer to the same stream. */
    PrintStream out();

    /** Returns whether standard input and output are a terminal, so that a command can ask a question. */
    boolean isTerminal();

    /** Like {@link #isTerminal}, but also counts the terminal of a CI job, at which nobody answers. */
    boolean isAnyTerminal();
}
