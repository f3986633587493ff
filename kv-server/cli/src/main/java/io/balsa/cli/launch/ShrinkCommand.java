package io.balsa.cli.launch;

import io.balsa.base.arguments.Arguments;
import io.balsa.node.StorageException;
import io.balsa.storage.Shrink;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa shrink}: returns the unused space in a stopped server's files to the file system. */
@Command(
        name = "shrink",
        mixinStandardHelpOptions = true,
        description = {
            "Return the unused space in a stopped server's files to the file system.",
            "Shrink one server at a time, so that the cluster stays available. The server keeps its data and its"
                    + " identity, even if the command is interrupted."
        },
        footer = {
            "",
            "Example:",
            "  balsa shrink --data-dir data/n2",
            "",
            "Exit codes: 0 success, 2 usage error, 4 the directory cannot be used."
        })
public final class ShrinkCommand extends OfflineCommand {
    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            converter = Arguments.Directory.class,
            description = "Data directory of the stopped server.")
    private Path dataDirectory = Path.of("");

    @Override
    public Integer call() {
        try {
            Shrink.Result result = Shrink.run(dataDirectory);
            spec.commandLine()
                    .getOut()
                    .println(dataDirectory + ": the log and the state took " + (result.bytesBefore() >> 20)
                            + " MiB, and now take " + (result.bytesAfter() >> 20) + " MiB for "
                            + (result.liveBytes() >> 20) + " MiB of live data");
            return 0;
        } catch (IOException | StorageException failure) {
            return unusable("", failure);
        }
    }
}
