package io.balsa.cli.support;

import io.balsa.client.BalsaClient;
import io.balsa.client.RevisionView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code --revision} option of the commands that read keys. Filled by picocli. */
public final class RevisionOption {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(
            names = "--revision",
            paramLabel = "N|now",
            converter = Revision.Converter.class,
            description = "Read the state at revision N, or at the revision that is current when the command starts."
                    + Revision.TIME_HELP + " Requires 'balsa history on'.")
    private @Nullable Revision revision;

    /** Returns the view at the requested revision, or null if the option was not given. */
    public @Nullable RevisionView view(BalsaClient client) {
        return revision == null
                ? null
                : revision.view(
                        client, Objects.requireNonNull(spec).commandLine().getErr());
    }
}
