package io.balsa.peer.transport;

import static io.balsa.kv.CommandVersions.FLOOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.vertx.core.net.HostAndPort;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whom a server dials, what the two say when they meet, and whom they refuse. */
@Timeout(60)
final class PeerHandshakeTest extends TransportFixture {
    @Test
    void handshakeExchangesHttpUrl() throws Exception {
        Server first = new Server(N1, "home");
        assertThat(first.transport.httpUrlOf(N2)).isNull();
        Server second = new Server(N2, "home");
        first.awaitConnected(N2);
        second.awaitConnected(N1);
        assertThat(first.transport.httpUrlOf(N2)).isEqualTo("http://n2");
        assertThat(second.transport.httpUrlOf(N3)).isNull();
    }

    @Test
    void serverOfAnotherClusterIsRejectedAndBothSidesLogWhy() throws Exception {
        new Server(N1, "home");
        new Server(N2, "away");
        await().until(() -> logLines.lines.stream()
                .anyMatch(line -> line.startsWith("no connection to n1")
                        && line.contains("n2 belongs to cluster 'away', n1 to cluster 'home'")));
        await().until(() -> logLines.lines.stream()
                .anyMatch(line -> line.startsWith("rejected a connection")
                        && line.contains("n2 belongs to cluster 'away', n1 to cluster 'home'")));
        assertThat(servers.get(0).transport.stats().refusals()).isPositive();
        assertThat(servers.get(0).transport.isConnectedTo(N2)).isFalse();
        assertThat(servers.get(0).closed).isEmpty();
    }

    @Test
    void peerIsDroppedOnceThisServerLearnsAnotherClusterUuid() throws Exception {
        Server first = new Server(N1, "home");
        first.clusterUuid = "one";
        Server second = new Server(N2, "home");
        first.awaitConnected(N2);
        second.awaitConnected(N1);

        second.clusterUuid = "two";
        first.send(N2, 1);

        await().until(() -> second.transport.stats().refusals() > 0);
        assertThat(second.received).isEmpty();
        assertThat(second.transport.isConnectedTo(N1)).isFalse();
    }

    @Test
    void duplicateIdWrongRecipientAndOtherProtocolVersionAreRejected() throws Exception {
        Server first = new Server(N1, "home");
        RawPeer double_ = RawPeer.dial(first.port);
        double_.send(helloToFirst(N1));
        assertThat(double_.readHello().rejection()).isEqualTo("the peer has this server's own ID, n1");
        assertThat(double_.awaitClose()).isTrue();

        RawPeer lost = RawPeer.dial(first.port);
        lost.send(new Hello(N2, N3, "home", "d", "", "", "", 0, false, FLOOR, "", "", null));
        assertThat(lost.readHello().rejection()).startsWith("n2 expected n3 at this address but found n1");
        assertThat(lost.awaitClose()).isTrue();

        RawPeer newer = RawPeer.dial(first.port);
        ByteBuffer hello = ByteBuffer.wrap(RawPeer.bytes(helloToFirst(N2)::encode));
        hello.put(Frame.PREFIX_BYTES, (byte) 7);
        int length = hello.getInt(0);
        hello.putInt(4, Frame.checksum(length, hello.slice(Frame.PREFIX_BYTES, length)));
        newer.send(hello.array());
        assertThat(newer.readHello().rejection()).contains("version 7").contains("version 1");
        assertThat(newer.awaitClose()).isTrue();
        assertThat(first.transport.stats().refusals()).isEqualTo(3);
    }

    @Test
    void addedMembersAreConnectedAndRemovedMembersDisconnected() throws Exception {
        addresses.put(N3, freeAddress());
        Server first = new Server(N1, "home");
        Server second = new Server(N2, "home");
        first.awaitConnected(N2);
        Server third = new Server(N3, "home");
        third.awaitConnected(N1, N2);
        first.transport.membership(members(N1, N2, N3));
        first.awaitConnected(N2, N3);

        third.transport.membership(members(N3));
        third.transport.membership(members(N1, N3));
        second.transport.membership(members(N1, N2));
        first.transport.membership(members(N1, N2));
        await().until(() -> !second.transport.isConnectedTo(N3) && !third.transport.isConnectedTo(N2));
        first.send(N2, 9);
        await().until(() -> !second.received.isEmpty());
        assertThat(second.received.peek().directoryId()).isEqualTo("data-n1");
    }

    @Test
    void serverDialsBackANonMemberAndSendsAnExpectedDataDirectoryIdOnlyToMembers() throws Exception {
        Server first = new Server(N1, "home");
        first.transport.membership(members(N1, N2));
        addresses.put(N3, freeAddress());
        Server third = new Server(N3, "home");
        third.awaitConnected(N1);
        first.awaitConnected(N3);
        Server second = new Server(N2, "home");
        second.awaitConnected(N1);
        // The third one, which knows of no membership, may have visited the second by now.
        await().atMost(Duration.ofSeconds(10))
                .until(() -> expectationsOf(N1, second).contains("data-n2"));
        assertThat(expectationsOf(N1, second)).containsOnly("data-n2");
        assertThat(expectationsOf(N1, third)).isNotEmpty().containsOnly("");
    }

    private static List<String> expectationsOf(NodeId visitor, Server visited) {
        return visited.handshakes.stream()
                .filter(greeting -> greeting.from().equals(visitor))
                .map(PeerInfo::expectedDirectoryId)
                .toList();
    }

    @Test
    void probeReturnsThePeersIdentityOrTheFailureReason() throws Exception {
        Server first = new Server(N1, "home");
        Server second = new Server(N2, "home");
        HostAndPort there = HostAndPort.create(LOOPBACK, second.port);
        PeerInfo found = get(first.transport.probe(N2, there, 2_000));
        assertThat(found.directoryId()).isEqualTo("data-n2");
        assertThatThrownBy(() -> get(first.transport.probe(N3, there, 2_000)))
                .hasMessageContaining("n2 is at 127.0.0.1");
        assertThatThrownBy(() -> get(first.transport.probe(N3, freeAddress(), 2_000)))
                .hasMessageContaining("cannot connect to");
        addresses.put(N3, freeAddress());
        Server stranger = new Server(N3, "away");
        assertThatThrownBy(() -> get(first.transport.probe(N3, HostAndPort.create(LOOPBACK, stranger.port), 2_000)))
                .hasMessageContaining("n3 at 127.0.0.1:" + stranger.port + " belongs to cluster 'away', not to 'home'");
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostAndPort silentAddress = HostAndPort.create(LOOPBACK, silent.getLocalPort());
            assertThatThrownBy(() -> get(first.transport.probe(N3, silentAddress, 200)))
                    .hasMessageContaining("no response from");
        }
    }

    @Test
    void memberRestartedAtANewAddressIsReconnected() throws Exception {
        Server first = new Server(N1, "home");
        Server second = new Server(N2, "home");
        Membership membership = membersAtHome();
        first.transport.membership(membership);
        second.transport.membership(membership);
        first.awaitConnected(N2);
        Member known = known(N2, membership);
        assertThat(first.transport.movedTo(known)).isNull();

        get(second.transport.close());
        servers.remove(second);
        await().until(() -> !first.transport.isConnectedTo(N2));
        HostAndPort moved = freeAddress();
        Server back = new Server(N2, "home", moved, addresses);
        first.awaitConnected(N2);
        back.awaitConnected(N1);
        assertThat(first.transport.movedTo(known)).isEqualTo(moved.toString());
        Member recorded = new Member(N2, Member.Role.VOTER, "data-n2", moved.toString());
        first.transport.membership(new Membership(8, "home", List.of(known(N1, membership), recorded)));
        first.send(N2, 9);
        await().until(() -> !back.received.isEmpty());
        assertThat(back.closed)
                .as("what is recorded of a server does not cut it off")
                .isEmpty();
        assertThat(first.transport.isConnectedTo(N2)).isTrue();
        assertThat(first.transport.movedTo(recorded))
                .as("the membership knows it by now")
                .isNull();
        assertThat(first.transport.movedTo(new Member(N2, Member.Role.VOTER, "another", known.address())))
                .as("it is not that server, on that disk")
                .isNull();
    }

    /** Each knows the others by their old places, and is told the new ones at its start. */
    @Test
    void serversThatAllMovedConnectAtTheirConfiguredAddresses() throws Exception {
        Membership before = membersAtHome();
        SortedMap<NodeId, HostAndPort> now = new TreeMap<>(Map.of(N1, freeAddress(), N2, freeAddress()));
        Server first = new Server(N1, "home", Objects.requireNonNull(now.get(N1)), now);
        first.transport.membership(before);
        Server second = new Server(N2, "home", Objects.requireNonNull(now.get(N2)), now);
        second.transport.membership(before);
        first.awaitConnected(N2);
        second.awaitConnected(N1);
    }

    private static Member known(NodeId id, Membership membership) {
        return Objects.requireNonNull(membership.member(id));
    }

    private Membership membersAtHome() {
        return new Membership(
                7,
                "home",
                addresses.entrySet().stream()
                        .map(server -> new Member(
                                server.getKey(),
                                Member.Role.VOTER,
                                "data-" + server.getKey(),
                                server.getValue().toString()))
                        .toList());
    }

    static Membership members(NodeId... ids) {
        return new Membership(
                7,
                "home",
                java.util.Arrays.stream(ids)
                        .map(id -> new Member(id, Member.Role.VOTER, "data-" + id, "127.0.0.1:1"))
                        .toList());
    }
}
