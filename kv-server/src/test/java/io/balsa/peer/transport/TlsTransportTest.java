package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Envelope;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.tls.AllowedNames;
import io.balsa.tls.TestAuthority;
import io.balsa.tls.TlsConfig;
import io.balsa.tls.TlsPort;
import io.balsa.tls.TokenClients;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that speak TLS to each other: who may join, what is said of whom may not, and how a cluster gets there from plain text. */
@Timeout(60)
final class TlsTransportTest extends TransportFixture {
    private static final TestAuthority AUTHORITY = new TestAuthority("Test CA");

    @TempDir
    Path directory;

    private final List<TlsPort> ports = new ArrayList<>();

    @AfterEach
    void closePorts() {
        ports.forEach(TlsPort::close);
    }

    private TlsPort tls(TestAuthority.Issued own, boolean optional, String... names) throws IOException {
        Path files = Files.createTempDirectory(directory, "tls");
        own.write(files, "own");
        TlsPort port = new TlsPort(TlsConfig.forPeers(
                files.resolve("own.crt"),
                files.resolve("own.key"),
                files.resolve("ca.crt"),
                new AllowedNames(List.of(names)),
                optional));
        ports.add(port);
        return port;
    }

    private TlsPort token(String word, boolean optional) throws IOException {
        Path file = Files.writeString(Files.createTempFile(directory, "operator", ".token"), word.repeat(32));
        TlsPort port = new TlsPort(TlsConfig.forPeersWithToken(file, optional));
        ports.add(port);
        return port;
    }

    /** @param port null: in plain text */
    private Server serve(NodeId id, @Nullable TlsPort port) throws IOException {
        tls = port;
        return new Server(id, "home");
    }

    private void awaitLine(String... words) {
        await().untilAsserted(() ->
                assertThat(logLines.lines).anySatisfy(line -> assertThat(line).contains(words)));
    }

    private static void assertTheyTalk(Server first, Server second) {
        first.awaitConnected(second.id);
        second.awaitConnected(first.id);
        first.send(second.id, 7);
        awaitLast(second, first.id, 7);
        second.send(first.id, 8);
        awaitLast(first, second.id, 8);
    }

    @Test
    void messagesOfAllSizesArriveInOrder() throws Exception {
        TlsPort first = tls(AUTHORITY.issue("n1"), false);
        Server n1 = serve(N1, first);
        Server n2 = serve(N2, tls(AUTHORITY.issue("n2"), false));
        assertTheyTalk(n1, n2);
        List<Envelope> many = new ArrayList<>();
        for (long term = 10; term < 5_000; term++) {
            many.add(new Envelope(N1, N2, new Message.TimeoutNow(term)));
        }
        n1.send(many);
        awaitLast(n2, N1, 4_999);
        assertThat(terms(n2.received, N1)).isSorted().hasSize(many.size() + 1);
        assertThat(first.encrypted()).isEqualTo(1);
        assertThat(first.plainText()).isZero();
    }

    @Test
    void peerConnectsOnlyIfItsCertificateNameIsOnTheAllowlist() throws Exception {
        Server n1 = serve(N1, tls(AUTHORITY.issue("n1.balsa"), false, "*.balsa"));
        Server n2 = serve(N2, tls(AUTHORITY.issue("x", "n2.balsa"), false));
        assertTheyTalk(n1, n2);
        addresses.put(N3, freeAddress());
        Server n3 = serve(N3, tls(AUTHORITY.issue("alice"), false));
        awaitLine(
                "raft: rejected a connection from 127.0.0.1:", "the certificate is for alice; allowed names: *.balsa");
        awaitLine("no connection to n1", "the peer rejected this server's certificate");
        assertThat(n3.transport.isConnectedTo(N1)).isFalse();
        assertThat(n1.transport.isConnectedTo(N3)).isFalse();
    }

    @Test
    void certificateValidOnlyForClientAuthIsRejectedForPeerConnections() throws Exception {
        TestAuthority.Issued client = AUTHORITY.issueToClient("alice");
        assertThatThrownBy(() -> tls(client, false))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("own.crt would be rejected by the other servers", "server authentication");
        Server n1 = serve(N1, tls(AUTHORITY.issue("n1"), false));
        try (Socket dialled = AUTHORITY.client(client).getSocketFactory().createSocket()) {
            dialled.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), n1.port));
            dialled.setSoTimeout(20_000);
            assertThatThrownBy(() -> {
                        dialled.getOutputStream().write(RawPeer.bytes(helloToFirst(N2)::encode));
                        dialled.getInputStream().readNBytes(1);
                    })
                    .isInstanceOf(IOException.class);
        }
        awaitLine("raft: rejected a connection from 127.0.0.1:", "the certificate for alice cannot be used", "server");
        assertThat(n1.handshakes).isEmpty();
    }

    @Test
    void serverWithAnotherCaIsRejectedByBothSides() throws Exception {
        serve(N1, tls(AUTHORITY.issue("n1"), false));
        Server n2 = serve(N2, tls(new TestAuthority("Another CA").issue("n2"), false));
        awaitLine("no connection to n1", "the certificate for n1 was not issued by a trusted CA");
        assertThat(n2.transport.isConnectedTo(N1)).isFalse();
        assertThatThrownBy(() -> get(n2.transport.probe(N1, HostAndPort.create(LOOPBACK, servers.get(0).port), 5_000)))
                .hasMessageContaining("the certificate for n1 was not issued by");
    }

    @Test
    void onlyServersWithTheSameTokenConnect() throws Exception {
        Server n1 = serve(N1, token("right", false));
        assertTheyTalk(n1, serve(N2, token("right", false)));
        addresses.put(N3, freeAddress());
        Server n3 = serve(N3, token("wrong", false));
        awaitLine("no connection to n1", "the peer has another operator token");
        assertThat(n3.transport.isConnectedTo(N1)).isFalse();
    }

    /** The stranger trusts any server, so that only the server's own check can stop it. */
    @Test
    void serverRejectsAClientCertificateFromAnotherToken() throws Exception {
        Server n1 = serve(N1, token("right", false));
        try (Socket dialled = TokenClients.trustingAll("wrong".repeat(32))
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), n1.port)) {
            dialled.setSoTimeout(20_000);
            assertThatThrownBy(() -> {
                        dialled.getOutputStream().write(RawPeer.bytes(helloToFirst(N2)::encode));
                        dialled.getInputStream().readNBytes(1);
                    })
                    .isInstanceOf(IOException.class);
        }
        awaitLine("raft: rejected a connection from 127.0.0.1:", "the peer has another operator token");
        assertThat(n1.handshakes).isEmpty();
    }

    @Test
    void tokenAndCertificatesConnectOnlyWhileTlsIsOptional() throws Exception {
        assertTheyTalk(serve(N1, token("right", true)), serve(N2, tls(AUTHORITY.issue("n2"), true)));
        addresses.put(N3, freeAddress());
        Server n3 = serve(N3, token("right", false));
        awaitLine("no connection to n2", "only one of the two servers has certificates", "--tls-optional");
        assertThat(n3.transport.isConnectedTo(N2)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void httpRequestIsExplained(boolean hasTls) throws Exception {
        Server n1 = serve(N1, hasTls ? token("right", false) : null);
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), n1.port)) {
            client.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            awaitLine("this looks like HTTP, but this is the Raft port", "--http");
        }
    }

    @Test
    void plainTextIsRefusedAndLogged() throws Exception {
        Server n1 = serve(N1, tls(AUTHORITY.issue("n1"), false));
        try (RawPeer plain = RawPeer.dial(n1.port)) {
            plain.send(helloToFirst(N2));
            assertThat(plain.awaitClose()).isTrue();
        }
        awaitLine(
                "rejected a connection from 127.0.0.1:",
                "the peer uses plain text, but this server requires TLS",
                "--tls-optional");
        assertThat(n1.handshakes).isEmpty();
        assertThat(n1.transport.stats().refusals()).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void connectionWithoutATlsHandshakeIsClosed() throws Exception {
        Server n1 = serve(N1, tls(AUTHORITY.issue("n1"), false));
        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), n1.port)) {
            silent.setSoTimeout(20_000);
            assertThat(silent.getInputStream().read()).isNegative();
        }
    }

    @Test
    void tlsHandshakeOnAPlainPortIsLogged() throws Exception {
        Server n1 = serve(N1, null);
        serve(N2, tls(AUTHORITY.issue("n2"), false));
        awaitLine("closed the connection from 127.0.0.1:", "received a TLS handshake");
        assertThat(n1.transport.isConnectedTo(N2)).isFalse();
    }

    @Test
    void optionalTlsConnectsToBothPlainAndTlsPeers() throws Exception {
        Server plain = serve(N1, null);
        TlsPort optional = tls(AUTHORITY.issue("n2"), true);
        Server both = serve(N2, optional);
        assertTheyTalk(plain, both);
        awaitLine("connecting to 127.0.0.1:" + plain.port + " in plain text, since TLS failed");
        addresses.put(N3, freeAddress());
        Server encrypted = serve(N3, tls(AUTHORITY.issue("n3"), false));
        both.transport.membership(PeerHandshakeTest.members(N1, N2, N3));
        assertTheyTalk(encrypted, both);
        assertThat(optional.encrypted()).isEqualTo(1);
    }

    /** Else one wrong certificate would cut a server off in the middle of the way, when the others have no majority to spare. */
    @Test
    void optionalTlsStillConnectsToAPeerWithAnUntrustedCertificate() throws Exception {
        Server right = serve(N1, tls(AUTHORITY.issue("n1"), true));
        Server wrong = serve(N2, tls(new TestAuthority("Another CA").issue("n2"), true));
        assertTheyTalk(right, wrong);
    }

    /** A peer that shows a good certificate may still refuse the one that it is shown, and says so after the handshake. */
    @Test
    void optionalTlsStillConnectsWhenThePeerRejectsTheCertificate() throws Exception {
        Server right = serve(N1, tls(AUTHORITY.issue("n1"), true, "n1"));
        Server wrong = serve(N2, tls(AUTHORITY.issue("n2"), true));
        assertTheyTalk(right, wrong);
    }
}
