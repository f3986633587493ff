package io.balsa.server.check;

import io.balsa.server.config.Listeners;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.datadir.DataDirectory;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/** Checks that a server can bind its listen addresses and that its advertised addresses are plausible. */
final class AddressCheck {
    private static final String PORT_TAKEN = "port-taken";

    private final ServerConfig config;
    private final StartupReport report;

    AddressCheck(ServerConfig config, StartupReport report) {
        this.config = config;
        this.report = report;
    }

    void run() {
        HostAndPort http = config.addresses().http();
        HostAndPort raft = config.addresses().raft();
        checkPort("--http", "clients", http);
        checkPort("--raft", "other servers", raft);
        if (collide(http, raft)) {
            report.error(PORT_TAKEN, "--raft " + raft, "--http uses the same port", "Choose two different ports.");
        }
        checkAdvertised();
        checkEtcd();
    }

    private void checkEtcd() {
        ServerConfig.Addresses addresses = config.addresses();
        HostAndPort etcd = addresses.etcdAddress();
        if (etcd == null) {
            if (addresses.etcd().url() != null) {
                report.ignored("--advertise-etcd", "the etcd port is off", "Set --etcd-port.");
            }
            if (addresses.etcd().tokenSeconds() != ServerConfig.Etcd.TOKEN_SECONDS) {
                report.ignored("--etcd-token-seconds", "the etcd port is off", "Set --etcd-port.");
            }
            return;
        }
        checkPort("--etcd-port", "etcd clients", etcd);
        if (collide(etcd, addresses.http()) || collide(etcd, addresses.raft())) {
            report.error(
                    PORT_TAKEN,
                    "--etcd-port " + etcd.port(),
                    "--http or --raft uses the same port",
                    "Choose three different ports.");
        }
        String url = Listeners.etcdUrl(config, etcd.port());
        if (Listeners.isHttpsOnly(config) && url.startsWith("http://")) {
            unreachable("--advertise-etcd", "etcd clients are sent to " + url, "The URL must begin with https://");
        }
    }

    private static boolean collide(HostAndPort one, HostAndPort other) {
        boolean sameHost = one.host().equals(other.host()) || Listeners.isWildcard(one) || Listeners.isWildcard(other);
        return sameHost && one.port() == other.port() && one.port() != 0;
    }

    private void checkPort(String option, String purpose, HostAndPort address) {
        String failure = bindFailure(address.host(), address.port());
        if (failure != null && DataDirectory.isInUse(config.dataDirectory())) {
            // The running server probably holds the port, so check only the host.
            failure = bindFailure(address.host(), 0);
        }
        if (failure != null) {
            report.error(
                    PORT_TAKEN,
                    option + " " + address,
                    "cannot listen for " + purpose + " on " + address + ": " + failure,
                    "Choose an address of this machine and a free port.");
        }
    }

    /** Returns why the address cannot be bound, or null. Does not listen, so that no client can connect meanwhile. */
    private static @Nullable String bindFailure(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
            return null;
        } catch (IOException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    void checkAdvertised() {
        ServerConfig.Addresses addresses = config.addresses();
        HostAndPort raft = addresses.advertisedRaft();
        if (Listeners.isWildcard(raft)) {
            unreachable(
                    "--advertise-raft",
                    "the advertised address " + raft + " would make other servers connect to themselves",
                    "Set it to an address at which other servers can reach this server.");
        } else if (Listeners.isLoopback(addresses.raft()) && !Listeners.isLoopback(raft)) {
            report.warning(
                    "raft-loopback",
                    "--raft " + addresses.raft(),
                    "other servers connect to this server at " + raft + ", but it listens only on a loopback address",
                    "Unless a proxy forwards their connections, listen on that address. In a container, set"
                            + " BALSA_SERVER_RAFT=0.0.0.0:" + addresses.raft().port() + ".");
        }
        HostAndPort listed = config.cluster().peers().getOrDefault(config.id(), raft);
        if (raft.equals(addresses.raft()) && listed.host().equals(raft.host()) && listed.port() != raft.port()) {
            report.ignored(
                    "--peers",
                    "lists this server at " + listed + ", but it listens on and advertises " + raft,
                    "Use the same port in --peers and --raft.");
        }
        String url = Listeners.httpUrl(config, addresses.http().port());
        if (!url.matches("(?i)https?://.+") || (Listeners.isHttpsOnly(config) && url.startsWith("http://"))) {
            unreachable(
                    "--advertise-http",
                    "clients are redirected to " + url,
                    "The URL must begin with " + (Listeners.isHttpsOnly(config) ? "https://" : "http:// or https://"));
        }
        if (addresses.httpUrl() == null && Listeners.isWildcard(addresses.http()) && Listeners.isLoopback(raft)) {
            unreachable(
                    "--advertise-http",
                    "the server listens on every address, but clients are redirected to " + url
                            + ", which other machines cannot reach",
                    "Set it to the URL at which clients reach this server.");
        }
    }

    private void unreachable(String option, String problem, String advice) {
        report.warning("advertised-address", option, problem, advice);
    }
}
