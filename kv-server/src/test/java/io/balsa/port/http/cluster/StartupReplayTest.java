package io.balsa.port.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.NodeStatus;
import io.balsa.port.http.InProcessNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StartupReplayTest {
    @AutoClose
    private final InProcessNode node = new InProcessNode();

    @Test
    void remainingReplayCountExcludesLogEntriesAppendedAfterStartup() {
        StartupReplay replay = new StartupReplay(status(20, 5));
        assertThat(replay.remaining(status(30, 19))).isEqualTo(1);
        assertThat(replay.remaining(status(30, 20))).isZero();
    }

    @Test
    void replayOfATruncatedLogEndsAtItsLastEntryAndDoesNotResume() {
        StartupReplay replay = new StartupReplay(status(20, 5));
        assertThat(replay.remaining(status(8, 5))).isEqualTo(3);
        assertThat(replay.remaining(status(8, 8))).isZero();
        assertThat(replay.remaining(status(9, 8))).as("a write in flight").isZero();
    }

    private NodeStatus status(long lastIndex, long appliedIndex) {
        node.progress(lastIndex, appliedIndex);
        return node.status();
    }
}
