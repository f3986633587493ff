package io.balsa.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerVersionsTest {
    @Test
    void announcedVersionOverridesRememberedAndReportedOnes() {
        List<List<String>> stored = new ArrayList<>();
        PeerVersions versions = new PeerVersions();
        versions.restore(List.of("n2=7", "", "n4=", "{\"status\":{}}"), stored::add);
        assertThat(versions.lines()).containsExactly("n2=7");

        versions.announced(new NodeId(2), 6);
        versions.announced(new NodeId(2), 6);
        versions.addUnknown(List.of("n2=7", "n3=7"));
        assertThat(stored).containsExactly(List.of("n2=6"), List.of("n2=6", "n3=7"));
    }
}
