package io.balsa.peer.transport;

import static io.balsa.kv.CommandVersions.FLOOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.internal.net.HostResolver;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** n1 knows n2 by a host name that does not lead to the process which connects as n2. */
@Timeout(120)
final class StaleDnsTest extends TransportFixture {
    private static final String NAME = "n2.invalid";
    private static final String OTHER_IP = "127.0.0.2";
    private static final HostResolver.Resolver STALE = host -> InetAddress.getAllByName(OTHER_IP);
    private static final HostResolver.Resolver UNKNOWN = host -> {
        throw new UnknownHostException(host);
    };

    @Test
    @EnabledOnOs(OS.LINUX)
    void peerIsReachedWhileItsNameHasTheOldAddress() throws Exception {
        assertReaches(first(STALE), second(LOOPBACK));
    }

    @Test
    void peerIsReachedWhileItsNameIsUnknown() throws Exception {
        assertReaches(first(UNKNOWN), second(LOOPBACK));
    }

    @Test
    void peerIsReachedWhileTheLookupHangs() throws Exception {
        Semaphore response = new Semaphore(0);
        try {
            Server first = first(host -> {
                response.acquireUninterruptibly();
                response.release();
                throw new UnknownHostException(host);
            });
            assertReaches(first, second(LOOPBACK));
        } finally {
            response.release();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void processAtTheNameDisplacesACopyThatWasReachedAtItsSource() throws Exception {
        Server first = first(STALE);
        Server copy = second(LOOPBACK);
        assertReaches(first, copy);

        Server original = second(OTHER_IP);

        original.awaitConnected(N1);
        assertReaches(first, original);
        await().until(() -> !first.transport.duplicates().isEmpty());
        assertThat(copy.transport.isConnectedTo(N1)).isFalse();
    }

    @Test
    void otherProcessAtTheSourceAddressIsRejected() throws Exception {
        Server first = first(UNKNOWN);
        // It has a wrong address for n1, so it only responds.
        Server other = new Server(
                N2,
                "home",
                "data-n2",
                at(NAME).toString(),
                at(LOOPBACK),
                new TreeMap<>(Map.of(N1, freeAddress())),
                transport -> {});
        try (RawPeer peer = RawPeer.dial(first.port)) {
            peer.send(advertising(NAME).hello());
            assertThat(peer.readHello().rejection()).isEmpty();
            long failures = first.transport.stats().connectFailures();
            await().until(() -> first.transport.stats().connectFailures() > failures + 3);
            assertThat(other.handshakes).isNotEmpty();
            assertThat(first.transport.stats().connects()).isZero();
        }
    }

    @Test
    void onlyTheAdvertisedHostNameIsSubstituted() {
        assertThat(advertising(NAME).substituteFor(at(NAME))).isEqualTo(at(LOOPBACK));
        assertThat(advertising(NAME).substituteFor(at("proxy.invalid"))).isNull();
        assertThat(advertising(OTHER_IP).substituteFor(at(OTHER_IP))).isNull();
    }

    private PeerSource advertising(String host) {
        return new PeerSource(
                LOOPBACK,
                new Hello(N2, N1, "home", "data-n2", at(host).toString(), "", "", 0, false, FLOOR, "", "p", null));
    }

    private static void assertReaches(Server from, Server to) {
        from.awaitConnected(to.id);
        from.send(to.id, 7);
        awaitLast(to, from.id, 7);
    }

    private Server first(HostResolver.Resolver dns) throws IOException {
        resolver = new PeerResolver(dns, System::nanoTime);
        HostAndPort own = Objects.requireNonNull(addresses.get(N1));
        return new Server(N1, "home", "data-n1", own.toString(), own, new TreeMap<>(), this::knowMembers);
    }

    private Server second(String ip) throws IOException {
        return new Server(N2, "home", "data-n2", at(NAME).toString(), at(ip), new TreeMap<>(), this::knowMembers);
    }

    private void knowMembers(TcpTransport transport) {
        transport.membership(new Membership(
                7,
                "home",
                List.of(
                        new Member(N1, Member.Role.VOTER, "data-n1", String.valueOf(addresses.get(N1))),
                        new Member(N2, Member.Role.VOTER, "data-n2", at(NAME).toString()))));
    }

    /** Returns the port of n2 at that host. */
    private HostAndPort at(String host) {
        return HostAndPort.create(
                host, Objects.requireNonNull(addresses.get(N2)).port());
    }

    @Test
    void reconnectionDoesNotWaitForAHangingLookup() throws Exception {
        Semaphore responses = new Semaphore(1);
        try {
            Server first = first(host -> {
                responses.acquireUninterruptibly();
                return InetAddress.getAllByName(LOOPBACK);
            });
            // Its wrong address for n1 leaves it without a source address, as a proxy would.
            Callable<Server> start = () -> new Server(
                    N2,
                    "home",
                    "data-n2",
                    at(NAME).toString(),
                    at(LOOPBACK),
                    new TreeMap<>(Map.of(N1, freeAddress())),
                    transport -> {});
            Server second = start.call();
            await().until(() -> {
                if (responses.hasQueuedThreads()) {
                    responses.release();
                }
                return first.transport.isConnectedTo(N2);
            });
            responses.drainPermits();
            get(second.transport.close());
            await().until(() -> !first.transport.isConnectedTo(N2));
            assertReaches(first, start.call());
        } finally {
            responses.release(1_000);
        }
    }

    @Test
    void unrelatedServerAtTheSourceAddressGetsOnlyIdentityQueries() throws Exception {
        Server first = first(UNKNOWN);
        try (ServerSocket unrelated = new ServerSocket(at(LOOPBACK).port(), 1, InetAddress.getAllByName(LOOPBACK)[0]);
                RawPeer peer = RawPeer.dial(first.port)) {
            unrelated.setSoTimeout(60_000);
            peer.send(advertising(NAME).hello());
            for (int i = 0; i < 3; i++) {
                try (RawPeer dialler = new RawPeer(unrelated.accept())) {
                    assertThat(dialler.readHello()).isEqualTo(Hello.identityQuery(N1));
                    dialler.send(new Hello(
                            N2, N1, "home", "other-data", at(NAME).toString(), "", "", 0, false, FLOOR, "", "", null));
                }
            }
        }
    }

    @Test
    void identityQueryIsNeitherAHandshakeNorARejection() throws Exception {
        Server first = first(UNKNOWN);
        try (RawPeer peer = RawPeer.dial(first.port)) {
            peer.send(Hello.identityQuery(N1));
            assertThat(peer.readHello().dataDirectoryId()).isEqualTo("data-n1");
            assertThat(peer.awaitClose()).isTrue();
        }
        assertThat(first.handshakes).isEmpty();
        assertThat(logLines.lines).noneMatch(line -> line.contains("rejected"));
    }

    @Test
    void probeWaitsForTheLookupAndNamesItOnATimeout() throws Exception {
        CompletableFuture<InetAddress[]> lookup = new CompletableFuture<>();
        Server first = first(host -> lookup.join());
        second(LOOPBACK);
        var patient = first.transport.probe(N2, at(NAME), 60_000);
        assertThatThrownBy(() -> get(first.transport.probe(N2, at(NAME), 50)))
                .hasMessageContaining("the DNS lookup of " + NAME);
        lookup.complete(InetAddress.getAllByName(LOOPBACK));
        assertThat(get(patient).directoryId()).isEqualTo("data-n2");
    }
}
