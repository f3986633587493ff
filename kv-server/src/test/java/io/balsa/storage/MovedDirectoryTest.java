package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A directory at the old path would be in the way of moving the store back. */
final class MovedDirectoryTest {
    private final Path moved;

    MovedDirectoryTest(@TempDir Path parent) {
        moved = parent.resolve("data");
    }

    @Test
    void incomingSnapshotDoesNotRecreateIt() {
        assertThatIOException().isThrownBy(() -> DataDirectory.clear(moved.resolve("state.new")));
        assertThat(moved).doesNotExist();
    }

    @Test
    void quarantineDoesNotRecreateIt() {
        assertThatThrownBy(() -> Store.quarantine(moved, null, new NodeId(1), "corrupt.", Instant.EPOCH))
                .hasMessageContaining("was moved or deleted");
        assertThat(moved).doesNotExist();
    }
}
