package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Member;
import io.balsa.raft.NodeId;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** In which order a member is looked for where. */
final class TransportConfigTest {
    private static final NodeId N2 = new NodeId(2);
    private static final String FIRST = "first:1";
    private static final HostAndPort TOLD = HostAndPort.create("told", 1);

    private static List<String> places(Map<NodeId, HostAndPort> told, String address, @Nullable String heard) {
        return places(told, Map.of(N2, FIRST), address, heard);
    }

    private static List<String> places(
            Map<NodeId, HostAndPort> told, Map<NodeId, String> first, String address, @Nullable String heard) {
        TransportConfig config =
                new TransportConfig(new NodeId(1), "home", "", "", "", TOLD, new TreeMap<>(told), first, 1);
        return config.addressesToDial(new Member(N2, Member.Role.VOTER, "", address), heard, false).stream()
                .map(HostAndPort::toString)
                .toList();
    }

    @Test
    void unmovedMemberIsDialledAtItsConfiguredAddress() {
        assertThat(places(Map.of(N2, TOLD), FIRST, FIRST)).containsExactly("told:1");
        assertThat(places(Map.of(), FIRST, FIRST)).containsExactly(FIRST);
    }

    @Test
    void movedInitialMemberIsDialledAtItsMembershipAddressFirst() {
        assertThat(places(Map.of(N2, TOLD), Map.of(N2, "told:1"), "second:1", "second:1"))
                .containsExactly("second:1", "told:1");
    }

    /** The membership of a copied data directory leads to the original cluster. */
    @Test
    void configuredAddressOverridesTheMembershipAddress() {
        assertThat(places(Map.of(N2, TOLD), "second:1", null)).containsExactly("told:1");
        assertThat(places(Map.of(N2, TOLD), Map.of(), "second:1", null)).containsExactly("told:1");
    }

    @Test
    void membershipAddressIsDialledAfterTheConfiguredOneIfThePeerAdvertisesIt() {
        assertThat(places(Map.of(N2, TOLD), Map.of(), "second:1", "second:1")).containsExactly("told:1", "second:1");
    }

    /** It may know itself by an address that leads nowhere from here. */
    @Test
    void addressAdvertisedByAPeerIsDialledLast() {
        assertThat(places(Map.of(N2, TOLD), FIRST, "heard:1")).containsExactly("told:1", "heard:1");
        assertThat(places(Map.of(), FIRST, "heard:1")).containsExactly(FIRST, "heard:1");
        assertThat(places(Map.of(), FIRST, "0.0.0.0:9081")).containsExactly(FIRST);
        assertThat(places(Map.of(), FIRST, "[::]:9081")).containsExactly(FIRST);
        assertThat(places(Map.of(), FIRST, "heard:0")).containsExactly(FIRST);
    }
}
