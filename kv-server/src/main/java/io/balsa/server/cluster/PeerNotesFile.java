package io.balsa.server.cluster;

import static io.balsa.logging.ServerLog.LOG;

import io.balsa.platform.Renames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps lines of text about the other members across restarts. Losing the file is harmless: this server learns the same
 * facts again when the member connects to it.
 */
final class PeerNotesFile {
    private final Path file;

    PeerNotesFile(Path file) {
        this.file = file;
    }

    List<String> read() {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException unreadable) {
            LOG.warn("ignoring {}: {}", file, unreadable.toString());
            return List.of();
        }
    }

    void write(List<String> entries) {
        try {
            Path next = Files.write(file.resolveSibling(file.getFileName() + ".new"), entries);
            Renames.atomically(next, file);
        } catch (IOException failed) {
            LOG.warn("cannot write {}: {}", file, failed.toString());
        }
    }
}
