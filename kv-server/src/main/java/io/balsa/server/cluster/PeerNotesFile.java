package io.balsa.server.cluster;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.base.platform.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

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
            String text = entries.stream().map(entry -> entry + "\n").collect(Collectors.joining());
            new AtomicFile(file, ".new", AtomicFile.DEFAULT_MODE, AtomicFile.Flush.NOTHING)
                    .write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failed) {
            LOG.warn("cannot write {}: {}", file, failed.toString());
        }
    }
}
