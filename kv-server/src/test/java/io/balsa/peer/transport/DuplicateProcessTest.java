package io.balsa.peer.transport;

import static io.balsa.kv.CommandVersions.FLOOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two processes with the ID n2, as n1 sees them, and the restarts and moves that must not be mistaken for that. */
@Timeout(120)
final class DuplicateProcessTest extends TransportFixture {
    private static final String DIRECTORY = "data-n2";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void peerOnACopiedDataDirectoryStaysRejectedWhileTheOriginalRestarts(boolean advertisesTheSameAddress)
            throws Exception {
        Server first = start(N1);
        Server original = start(N2);
        await(() -> original.transport.isConnectedTo(N1));
        HostAndPort elsewhere = freeAddress();
        HostAndPort advertised = advertisesTheSameAddress ? home(N2) : elsewhere;
        Server copy = second(DIRECTORY, advertised, elsewhere);

        await(() -> !first.transport.duplicates().isEmpty());
        assertThat(first.transport.duplicates())
                .containsExactly(new Duplicate(N2, advertised.toString(), home(N2).toString(), true));
        assertThat(logLines.lines).anyMatch(line -> line.startsWith("two processes run as n2 with copies"));
        assertThat(original.transport.stats().losses()).isZero();

        stop(original);
        await(() -> first.closed.contains(N2));
        long refusals = first.transport.stats().refusals();
        await(() -> first.transport.stats().refusals() > refusals + 1);
        Server restarted = start(N2);
        await(() -> restarted.transport.isConnectedTo(N1) && first.transport.isConnectedTo(N2));
        assertThat(copy.transport.stats().connects()).isZero();
    }

    /** Otherwise a member that restarts could choose another process than the other members. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void peerAtTheRegisteredMemberAddressDisplacesAConnectedProcessWithTheSameId(boolean advertisesTheSameAddress)
            throws Exception {
        Server first = start(N1);
        HostAndPort elsewhere = freeAddress();
        Server copy = second(DIRECTORY, advertisesTheSameAddress ? home(N2) : elsewhere, elsewhere);
        await(() -> copy.transport.isConnectedTo(N1));

        Server original = start(N2);
        await(() -> !first.transport.duplicates().isEmpty());
        assertThat(original.transport.isConnectedTo(N1)).isTrue();
        assertThat(copy.transport.isConnectedTo(N1)).isFalse();
        await(() -> {
            first.send(N2, 7);
            return !original.received.isEmpty();
        });
    }

    @Test
    void duplicateWithAnotherDataDirectoryConnectsOnlyAfterTheOriginalStops() throws Exception {
        Server first = start(N1);
        Server original = start(N2);
        await(() -> original.transport.isConnectedTo(N1));
        HostAndPort elsewhere = freeAddress();
        Server replacement = second("empty", elsewhere, elsewhere);
        await(() -> !first.transport.duplicates().isEmpty());
        assertThat(first.transport.duplicates()).noneMatch(Duplicate::isCopy);
        assertThat(replacement.transport.stats().connects()).isZero();

        stop(original);
        await(() -> replacement.transport.isConnectedTo(N1));
        assertThat(first.transport.duplicates()).isEmpty();
    }

    /** A machine that loses power closes no connection. */
    @Test
    @Tag("extended")
    void serverReconnectsFromANewAddressWhileItsOldConnectionIsStillOpen() throws Exception {
        Server first = start(N1);
        try (RawPeer dead = RawPeer.dial(first.port)) {
            dead.send(hello(home(N2), "before"));
            assertThat(dead.readHello().rejection()).isEmpty();
            HostAndPort elsewhere = freeAddress();
            Server moved = second(DIRECTORY, elsewhere, elsewhere);
            await(() -> moved.transport.isConnectedTo(N1) && first.transport.isConnectedTo(N2));
            assertThat(first.transport.duplicates()).isEmpty();
            assertThat(dead.awaitClose()).isTrue();
        }
    }

    @Test
    void serverOnACopiedDataDirectoryWithNewPeerAddressesNeverDialsTheOriginalCluster() throws Exception {
        Server first = start(N1);
        HostAndPort own = freeAddress();
        SortedMap<NodeId, HostAndPort> staging = new TreeMap<>(Map.of(N1, freeAddress(), N2, own));
        Server copy = new Server(N2, "home", DIRECTORY, own.toString(), own, staging, this::knowMembers);
        await(() -> !first.handshakes.isEmpty() || copy.transport.stats().connectFailures() > 3);
        assertThat(first.handshakes).isEmpty();
    }

    @Test
    void restartedServerDialsAMovedMemberDespiteAnOutdatedConfiguredAddress() throws Exception {
        List<String> stored = new CopyOnWriteArrayList<>();
        HostAndPort moved = freeAddress();
        Membership after = membership(moved);
        stop(new Server(N1, "home", "data-n1", home(N1).toString(), home(N1), addresses, transport -> {
            transport.rememberOutdatedPeers(List.of(), stored::addAll);
            knowMembers(transport);
            transport.membership(after);
        }));
        // n2 cannot reveal its address, because n1 has moved too.
        new Server(N2, "home", DIRECTORY, moved.toString(), moved, addresses, transport -> transport.membership(after));
        HostAndPort own = freeAddress();
        Server first = new Server(N1, "home", "data-n1", own.toString(), own, addresses, transport -> {
            transport.rememberOutdatedPeers(new ArrayList<>(stored), all -> {});
            transport.membership(after);
        });
        await(() -> first.transport.isConnectedTo(N2));
    }

    private Server start(NodeId id) throws IOException {
        return new Server(id, "home", "data-" + id, home(id).toString(), home(id), addresses, this::knowMembers);
    }

    private Server second(String directory, HostAndPort advertised, HostAndPort bound) throws IOException {
        return new Server(N2, "home", directory, advertised.toString(), bound, addresses, this::knowMembers);
    }

    private void stop(Server server) throws IOException {
        get(server.transport.close());
        servers.remove(server);
    }

    private void knowMembers(TcpTransport transport) {
        transport.membership(membership(home(N2)));
    }

    private Membership membership(HostAndPort second) {
        return new Membership(
                7,
                "home",
                List.of(
                        new Member(N1, Member.Role.VOTER, "data-n1", home(N1).toString()),
                        new Member(N2, Member.Role.VOTER, DIRECTORY, second.toString())));
    }

    private HostAndPort home(NodeId id) {
        return Objects.requireNonNull(addresses.get(id));
    }

    private static Hello hello(HostAndPort address, String processId) {
        return new Hello(
                N2, N1, "home", DIRECTORY, address.toString(), "http://n2", "", 0, false, FLOOR, "", processId, null);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }
}
