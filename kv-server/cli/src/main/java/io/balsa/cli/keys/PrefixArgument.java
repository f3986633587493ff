package io.balsa.cli.keys;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The key prefix of a command that only reads, given as a parameter or with {@code --prefix}. Filled by picocli. */
final class PrefixArgument {
    @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Key prefix. Default: all keys")
    private @Nullable String parameter;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Another way to pass PREFIX.")
    private @Nullable String option;

    String value() {
        if (parameter != null && option != null) {
            throw new IllegalArgumentException("pass either PREFIX or --prefix, not both");
        }
        return parameter != null ? parameter : option != null ? option : "";
    }
}
