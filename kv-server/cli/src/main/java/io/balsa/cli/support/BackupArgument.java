package io.balsa.cli.support;

import io.balsa.base.arguments.Arguments;
import io.balsa.storage.backup.BackupReader;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A backup to read: a file, a pipe, or {@code -} for standard input. Open it only once, because a pipe cannot rewind. */
public record BackupArgument(String argument) {
    /** Opens the backup. {@code streams} is needed only for standard input. */
    public BackupReader open(@Nullable StandardStreams streams) throws IOException {
        return argument.equals("-")
                ? new BackupReader(Objects.requireNonNull(streams).in())
                : BackupReader.open(Arguments.file(argument));
    }

    /** Returns the name for messages. */
    public String name() {
        return argument.equals("-") ? "standard input" : argument;
    }
}
