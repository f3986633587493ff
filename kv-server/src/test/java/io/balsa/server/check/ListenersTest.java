package io.balsa.server.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.node.Timeouts;
import io.balsa.node.loop.Compaction;
import io.balsa.port.admission.ClientLimits;
import io.balsa.raft.NodeId;
import io.balsa.report.health.Location;
import io.balsa.server.config.Listeners;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.DiskSpace;
import io.balsa.storage.Store;
import io.balsa.tls.TlsConfig;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What others are told of where a server is. */
final class ListenersTest {
    private static final NodeId SELF = new NodeId(1);

    private StartupReport report = new StartupReport();

    private Listeners doors(String http, @Nullable String httpUrl, String raft, String raftAddress) throws IOException {
        return doors(http, httpUrl, raft, raftAddress, ServerConfig.Tls.NONE);
    }

    private Listeners doors(
            String http, @Nullable String httpUrl, String raft, String raftAddress, ServerConfig.Tls tls)
            throws IOException {
        TreeMap<NodeId, HostAndPort> peers = new TreeMap<>();
        peers.put(SELF, HostAndPort.parseAuthority(raftAddress, -1));
        ServerConfig config = new ServerConfig(
                SELF,
                new ServerConfig.Cluster("test", false, peers, false),
                new ServerConfig.Addresses(
                        HostAndPort.parseAuthority(http, -1),
                        httpUrl,
                        HostAndPort.parseAuthority(raft, -1),
                        HostAndPort.parseAuthority(raftAddress, -1),
                        ServerConfig.Etcd.OFF),
                Location.UNKNOWN,
                tls,
                ClientLimits.DERIVED,
                ClientLimits.DEFAULT,
                60_000,
                ServerConfig.Access.DEFAULT,
                Path.of("data"),
                Path.of("audit.log"),
                new Store.Config(true, Store.MapBytes.DEFAULT, new DiskSpace.Limits(1 << 20, 1), 1, 0),
                Timeouts.LAN,
                false,
                0,
                new Compaction.Limits(100, 1, 1, 100, 10, 1),
                1,
                1);
        new AddressCheck(config, report).checkAdvertised();
        return new Listeners(config);
    }

    private List<String> warnings() {
        return report.of(StartupReport.Severity.WARNING).stream()
                .map(StartupReport.Item::text)
                .toList();
    }

    @Test
    void ephemeralPortIsResolvedBeforeItIsAdvertised() throws IOException {
        try (Listeners doors = doors("127.0.0.1:0", null, "127.0.0.1:0", "127.0.0.1:0")) {
            assertThat(doors.http().port()).isPositive();
            assertThat(doors.httpUrl())
                    .isEqualTo("http://127.0.0.1:" + doors.http().port());
            assertThat(doors.raft().port()).isPositive();
            assertThat(doors.raftAddress()).isEqualTo(doors.raft());
        }
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aReservedPortCanBeBoundOnlyAfterItsRelease() throws IOException {
        try (Listeners listeners = doors("127.0.0.1:0", null, "127.0.0.1:0", "127.0.0.1:0")) {
            InetAddress loopback = InetAddress.getLoopbackAddress();
            listeners.release(listeners.raft());
            new ServerSocket(listeners.raft().port(), 1, loopback).close();
            assertThatThrownBy(() -> new ServerSocket(listeners.http().port(), 1, loopback).close())
                    .isInstanceOf(BindException.class);
        }
    }

    @Test
    void wildcardListenerIsAdvertisedWithAReachableAddress() throws IOException {
        assertThat(doors("0.0.0.0:8081", null, "0.0.0.0:9081", "10.0.0.4:9081").httpUrl())
                .isEqualTo("http://10.0.0.4:8081");
        assertThat(doors("[::]:8081", null, "[fd00::4]:9081", "[fd00::4]:9081").httpUrl())
                .isEqualTo("http://[fd00::4]:8081");
        assertThat(doors("0.0.0.0:8081", "https://db.example", "0.0.0.0:9081", "10.0.0.4:9081")
                        .httpUrl())
                .isEqualTo("https://db.example");
        assertThat(warnings()).isEmpty();
    }

    /** It is accepted, since a server alone works. */
    @Test
    void unreachableAdvertisedAddressCausesAStartupWarning() throws IOException {
        assertThat(doors("0.0.0.0:8081", null, "127.0.0.1:9081", "127.0.0.1:9081")
                        .httpUrl())
                .isEqualTo("http://127.0.0.1:8081");
        assertThat(warnings()).singleElement().asString().contains("http://127.0.0.1:8081", "--advertise-http");
        report = new StartupReport();
        assertThat(doors("10.0.0.4:8081", null, "0.0.0.0:9081", "0.0.0.0:9081").httpUrl())
                .isEqualTo("http://10.0.0.4:8081");
        assertThat(warnings()).singleElement().asString().contains("0.0.0.0:9081", "--advertise-raft");
    }

    @Test
    void raftPortOnLoopbackCausesAStartupWarningIfAnotherHostIsAdvertised() throws IOException {
        doors("10.0.0.4:8081", null, "127.0.0.1:9081", "localhost:19081");
        assertThat(warnings()).isEmpty();
        doors("10.0.0.4:8081", null, "127.0.0.1:9081", "n1:9081");
        assertThat(warnings()).singleElement().asString().contains("n1:9081", "BALSA_SERVER_RAFT=0.0.0.0:9081");
    }

    @Test
    void httpsIsAdvertisedOnlyWhenTlsIsRequired() throws IOException {
        assertThat(httpUrl(null, true)).isEqualTo("http://10.0.0.4:8081");
        assertThat(httpUrl(null, false)).isEqualTo("https://10.0.0.4:8081");
        assertThat(warnings()).isEmpty();
        assertThat(httpUrl("http://db.example", false)).isEqualTo("http://db.example");
        assertThat(warnings()).singleElement().asString().contains("http://db.example", "begin with https://");
    }

    private String httpUrl(@Nullable String told, boolean optional) throws IOException {
        TlsConfig http = TlsConfig.forClients(Path.of("n1.crt"), Path.of("n1.key"), null, optional);
        return doors("10.0.0.4:8081", told, "10.0.0.4:9081", "10.0.0.4:9081", new ServerConfig.Tls(http, null))
                .httpUrl();
    }
}
