package io.balsa.server.options;

import static io.balsa.base.arguments.OptionRange.within;

import io.balsa.base.arguments.Arguments;
import io.balsa.base.logging.Logging;
import io.balsa.base.platform.Platform;
import io.balsa.node.Timeouts;
import io.balsa.node.loop.Compaction;
import io.balsa.raft.NodeId;
import io.balsa.report.health.Location;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.DiskSpace;
import io.balsa.storage.Store;
import io.vertx.core.net.HostAndPort;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The settings of a standalone or embedded server, as command-line options. */
public final class ServerOptions {
    /** The option that names the configuration file, which the command line reads. */
    public static final String FILE_OPTION = "--config";

    @Spec
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private CommandSpec spec;

    @Option(
            names = "--id",
            required = true,
            paramLabel = "nN",
            description = "Unique id of this server, such as n1, n2 or n3.")
    private String id = "";

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            converter = Arguments.Directory.class,
            description = "Directory for this server's log and data. It is created if"
                    + " missing, and must not be shared with another server.")
    private Path dataDirectory = Path.of("");

    @Option(
            names = FILE_OPTION,
            paramLabel = "FILE",
            description = {
                "Configuration file with one setting per line, such as 'data-dir"
                        + " = /var/lib/balsa'. Can also be set with BALSA_CONFIG.",
                "Setting names are the option names without the leading hyphens. Options override"
                        + " environment variables such as BALSA_SERVER_DATA_DIR, which override the file."
            })
    private @Nullable Path settings;

    @Option(
            names = "--check",
            description = "Run the startup checks on the settings, the files they refer to and the data"
                    + " directory, then exit. This changes nothing, and works while the server is running.")
    private boolean checkOnly;

    @Option(
            names = "--http",
            defaultValue = "127.0.0.1:8081",
            paramLabel = "HOST:PORT",
            description = "Address to listen on for client requests. Default: ${DEFAULT-VALUE}")
    private String http = "";

    @Option(
            names = "--advertise-http",
            paramLabel = "URL",
            description = "URL at which clients reach this server, used in redirects. If --http listens on"
                    + " 0.0.0.0, the default URL uses the advertised Raft host. It uses https:// if"
                    + " --tls-cert is set without --tls-optional. Default: derived from --http")
    private @Nullable String httpUrl;

    @Option(
            names = "--raft",
            defaultValue = "127.0.0.1:9081",
            paramLabel = "HOST:PORT",
            description = "Address to listen on for connections from other servers. Default: ${DEFAULT-VALUE}")
    private String raft = "";

    @Option(
            names = "--peers",
            paramLabel = "nN=HOST:PORT,...",
            description = "Ids and Raft addresses of all initial members. All of them must be running for the cluster"
                    + " to form. After that, the stored membership is used. Default: only this server")
    private @Nullable String peers;

    @Option(
            names = "--advertise-raft",
            paramLabel = "HOST:PORT",
            description = "Address at which other servers connect to this server."
                    + " Default: its address in --peers, otherwise --raft")
    private @Nullable String advertiseRaft;

    @Option(
            names = "--join",
            description = "Join an existing cluster. The server waits, without voting, until it is"
                    + " added with 'balsa member add'. A member without --peers needs it too."
                    + " Cannot be combined with --peers.")
    private boolean join;

    @Option(
            names = "--cluster-id",
            paramLabel = "NAME",
            description = "Name of the cluster. Servers with a different cluster id are rejected."
                    + " With --join, a new server adopts the id of the cluster that adds it."
                    + " Default: the id in the data directory, otherwise balsa")
    private @Nullable String clusterId;

    @Option(
            names = "--node-name",
            paramLabel = "NAME",
            description = "Machine or Kubernetes node that runs this server. If the loss of one node would stop"
                    + " the cluster, its health reports that. Default: not set")
    private String nodeName = "";

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            description = "Availability zone of this server. If the servers are in several zones, and the loss"
                    + " of one would stop the cluster, its health reports that. Default: not set")
    private String zone = "";

    @Option(
            names = "--preset",
            defaultValue = "standard",
            paramLabel = "lan|standard|wan",
            description = "Preset for the heartbeat interval and the election timeout: lan (50 ms,"
                    + " 150-300 ms), standard (50 ms, 500-1000 ms) or wan (500 ms, 2500-5000 ms)."
                    + " With standard, the election timeout drops to as little as 150 ms while the"
                    + " leader's messages arrive on time. Default: ${DEFAULT-VALUE}")
    private String preset = "";

    @Option(
            names = "--scrub",
            defaultValue = "always",
            paramLabel = "always|never",
            description = "Whether to check the entire store for corruption at startup. With never, corruption is"
                    + " detected only when the data is read, and may crash the server. Default: ${DEFAULT-VALUE}")
    private String scrub = "";

    @Option(
            names = "--heartbeat-ms",
            paramLabel = "MS",
            description = "Heartbeat interval in milliseconds. Default: set by --preset")
    private @Nullable Integer heartbeatMillis;

    @Option(
            names = "--election-ms",
            paramLabel = "MIN-MAX",
            description = "Fixed range for the election timeout in milliseconds, such as"
                    + " 150-300. Disables automatic adjustment. Default: set by --preset")
    private @Nullable String electionMillis;

    @Option(
            names = "--read-leases",
            description = "Let the leader serve reads with ?consistency=lease without contacting"
                    + " a majority. Set this option on all servers. Failover after a leader"
                    + " crash then takes at least the minimum election timeout.")
    private boolean readLeases;

    @Option(
            names = "--leader-priority",
            defaultValue = "0",
            paramLabel = "N",
            description = "From 0 to 100. The leader transfers leadership to a healthy,"
                    + " caught-up voter with a higher value. Default: ${DEFAULT-VALUE}")
    private int leaderPriority;

    @Option(
            names = "--log-map-gb",
            paramLabel = "GIB",
            description = "Size of the memory map for the Raft log, which is also the"
                    + " maximum size of the log. Default: 64, or a quarter of a GiB on Windows")
    private @Nullable Integer logMapGib;

    @Option(
            names = "--state-map-gb",
            paramLabel = "GIB",
            description = "Size of the memory map for the stored data. The data and the history can use"
                    + " half of it. Default: 256, or 1 on Windows")
    private @Nullable Integer stateMapGib;

    /** For {@code balsa-junit}: where maps take disk space, replaces their sizes so that all files fit in this size. */
    @Option(names = "--test-disk-mb", hidden = true)
    private @Nullable Integer testDiskMib;

    @Option(
            names = "--quota-mb",
            defaultValue = "" + ServerConfig.QUOTA_MIB_DEFAULT,
            paramLabel = "MIB",
            description = "Storage quota. Above it, writes that add data are rejected with HTTP 507 until keys"
                    + " are deleted. Use the same value on all servers. Default: ${DEFAULT-VALUE}")
    private long quotaMib;

    @Option(
            names = "--min-free-mb",
            defaultValue = "64",
            paramLabel = "MIB",
            description = "Minimum free disk space on this server, including reusable pages in the store. Below it,"
                    + " the leader rejects writes that add data with HTTP 507. Default: ${DEFAULT-VALUE}")
    private long minFreeMib;

    @Option(
            names = "--slow-commit-ms",
            defaultValue = "100",
            paramLabel = "MS",
            description = "Log and count every disk commit of the Raft log that"
                    + " takes longer than this. Default: ${DEFAULT-VALUE}")
    private int slowCommitMillis;

    @Option(
            names = "--watch-mb",
            defaultValue = "64",
            paramLabel = "MIB",
            description = "Size of the in-memory buffer from which watches"
                    + " resume after a disconnect. Default: ${DEFAULT-VALUE}")
    private long watchMib;

    @Option(
            names = "--write-buffer-mb",
            paramLabel = "MIB",
            description = "Off-heap memory that absorbs heavy overwriting of values from 2 KiB, so that fewer of them"
                    + " are written to disk twice. Allocated on demand; 0 turns it off. Limited to 1/16 of"
                    + " --log-map-gb and --state-map-gb. Default: 32, or less if the JVM or its container has"
                    + " little memory")
    private @Nullable Long writeBufferMib;

    @Option(
            names = "--compact-entries",
            defaultValue = "" + Compaction.Limits.ENTRIES_DEFAULT,
            paramLabel = "N",
            description = "Compact the Raft log when it exceeds this number of entries. The"
                    + " last few MiB may be kept longer. Default: ${DEFAULT-VALUE}")
    private long compactEntries;

    @Option(
            names = "--compact-mb",
            defaultValue = "" + (Compaction.Limits.BYTES_DEFAULT >> 20),
            paramLabel = "MIB",
            description = "Compact the Raft log when it exceeds this size. A log above 16 MiB is also"
                    + " compacted when it is larger than the stored data. Default: ${DEFAULT-VALUE}")
    private long compactMib;

    @Option(
            names = "--compact-minutes",
            defaultValue = "" + Compaction.Limits.AGE_MINUTES_DEFAULT,
            paramLabel = "MIN",
            description = "Compact log entries older than this. Age is counted from the start"
                    + " of the server at the earliest. Default: ${DEFAULT-VALUE}")
    private long compactMinutes;

    @Option(
            names = "--compact-tail",
            defaultValue = "" + Compaction.Limits.RETAINED_ENTRIES_DEFAULT,
            paramLabel = "N",
            description = "Number of log entries to keep after compaction, so that lagging followers"
                    + " can catch up without a snapshot. Limited to half of the entry count and"
                    + " size that trigger compaction. Default: ${DEFAULT-VALUE}")
    private long compactTail;

    @Option(
            names = "--snapshot-mb-per-s",
            defaultValue = "64",
            paramLabel = "MIB",
            description =
                    "Total bandwidth limit in MiB/s for sending snapshots to followers. Default: ${DEFAULT-VALUE}")
    private int snapshotMibPerSecond;

    @Mixin
    private EtcdOptions etcd = new EtcdOptions();

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private ClientLimitOptions perClient = new ClientLimitOptions();

    @Option(
            names = "--auth",
            description = "Enable authentication, unless it was disabled with 'balsa access off'. Set"
                    + " this option on all servers. Without --operator-token, the first leader writes the operator"
                    + " token to operator.token in its --data-dir.")
    private boolean auth;

    @Option(
            names = "--allow-unauthenticated",
            description = "While authentication is off, give full access to every client that can connect."
                    + " Without this option, such a server serves only clients on loopback. Without --auth, it also"
                    + " allows a Raft port beyond loopback that authenticates no server.")
    private boolean allowUnauthenticated;

    @Option(
            names = "--allowed-hosts",
            paramLabel = "NAME,...",
            description = "Further names to accept in the Host header while authentication is off, such as that of a"
                    + " local proxy. IP addresses, localhost and the server's advertised names are always accepted,"
                    + " unless a header shows that a proxy has forwarded the request."
                    + " Default: none, or all with --allow-unauthenticated")
    private @Nullable String allowedHosts;

    @Option(
            names = "--operator-token",
            paramLabel = "FILE",
            description = "File containing a random token for the user 'operator', the same on all servers. Without"
                    + " certificates, the servers also authenticate each other with it. The file is reloaded when it"
                    + " changes. Its token revokes the previous one, or the one that --auth has generated.")
    private @Nullable Path operatorToken;

    @Option(
            names = "--audit-log",
            paramLabel = "FILE",
            description = "Audit log file, which records administrative changes, backups and"
                    + " denied requests as JSON lines. Default: audit.log in --data-dir")
    private @Nullable Path auditLog;

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            description =
                    "Format of the log on standard output. The json format has one object per line. Default: text")
    private Logging.Format logFormat = Logging.Format.TEXT;

    @Nullable
    public Path settingsFile() {
        return settings;
    }

    public boolean isCheckOnly() {
        return checkOnly;
    }

    public Logging.Format logFormat() {
        return logFormat;
    }

    /**
     * Converts the parsed options to a configuration.
     *
     * @throws ParameterException if a value is invalid
     */
    public ServerConfig config() {
        try {
            NodeId self = NodeId.parse(id);
            HostAndPort raftAddress = address("--raft", raft);
            HostAndPort httpAddress = address("--http", http);
            if (join && peers != null) {
                throw new IllegalArgumentException("--join and --peers cannot be combined: use --peers to"
                        + " create a cluster, or --join to join an existing one");
            }
            SortedMap<NodeId, HostAndPort> configured = peers(self, raftAddress);
            return new ServerConfig(
                    self,
                    new ServerConfig.Cluster(clusterId, join, configured, !join && peers == null),
                    new ServerConfig.Addresses(
                            httpAddress,
                            httpUrl,
                            raftAddress,
                            advertised(configured.getOrDefault(self, raftAddress), raftAddress),
                            etcd.config()),
                    new Location(nodeName, zone),
                    tls.config(operatorToken),
                    perClient.connectionsMax(),
                    perClient.limits(),
                    perClient.idleMillis(),
                    new ServerConfig.Access(auth, operatorToken, allowUnauthenticated, allowedHosts()),
                    dataDirectory,
                    auditLog == null ? dataDirectory.resolve("audit.log") : auditLog,
                    store(),
                    timeouts(),
                    readLeases,
                    (int) within("--leader-priority", leaderPriority, 0, 100),
                    compaction(),
                    within("--slow-commit-ms", slowCommitMillis, 1, 3_600_000),
                    within("--watch-mb", watchMib, 1, 65_536) << 20);
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
    }

    private List<String> allowedHosts() {
        List<String> names = allowedHosts == null
                ? List.of()
                : Stream.of(allowedHosts.split(",", -1)).map(String::strip).toList();
        for (String name : names) {
            if (!name.matches("[\\w.-]+|\\[[\\p{XDigit}:.]+]")) {
                throw new IllegalArgumentException("--allowed-hosts: '" + name
                        + "' is not a host name; expected one without a scheme or port, such as balsa.example.com");
            }
        }
        return names;
    }

    private Store.Config store() {
        return new Store.Config(
                scrub(),
                maps(),
                space(),
                within("--snapshot-mb-per-s", snapshotMibPerSecond, 1, 100_000) << 20,
                writeBufferMib == null
                        ? MemoryLimits.ofThisJvm().writeBufferBytes()
                        : within("--write-buffer-mb", writeBufferMib, 0, 4096) << 20);
    }

    private Store.MapBytes maps() {
        if (testDiskMib != null && Platform.CURRENT.allocatesMaps()) {
            return Store.MapBytes.within(within("--test-disk-mb", testDiskMib, 100, 1 << 20));
        }
        return new Store.MapBytes(
                logMapGib == null ? Store.MapBytes.DEFAULT.log() : gib("--log-map-gb", logMapGib),
                stateMapGib == null ? Store.MapBytes.DEFAULT.state() : gib("--state-map-gb", stateMapGib));
    }

    /** Lowers a limit at its default value so that an allocated map, which is small, has space for garbage too. */
    private static long suitedToMap(long bytes, long defaultBytes, long mapBytes) {
        return bytes == defaultBytes && Platform.CURRENT.allocatesMaps() ? Math.min(bytes, mapBytes / 4) : bytes;
    }

    private boolean scrub() {
        return switch (scrub) {
            case "always" -> true;
            case "never" -> false;
            default -> throw new IllegalArgumentException("--scrub must be always or never, not '" + scrub + "'");
        };
    }

    /**
     * Returns the Raft address to advertise: {@code --advertise-raft} if it is set, and otherwise this server's entry
     * in {@code --peers}. If that entry has the same host as {@code --raft}, the port of {@code --raft} takes
     * precedence.
     */
    private HostAndPort advertised(HostAndPort configured, HostAndPort raftAddress) {
        if (advertiseRaft != null) {
            return address("--advertise-raft", advertiseRaft);
        }
        return configured.host().equals(raftAddress.host()) ? raftAddress : configured;
    }

    private SortedMap<NodeId, HostAndPort> peers(NodeId self, HostAndPort raftAddress) {
        SortedMap<NodeId, HostAndPort> parsed = new TreeMap<>();
        if (peers == null) {
            parsed.put(self, raftAddress);
            return parsed;
        }
        for (String peer : peers.split(",", -1)) {
            int equals = peer.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("--peers: '" + peer
                        + "' is not a valid peer; expected ID=HOST:PORT, such as n1=127.0.0.1:9081");
            }
            NodeId node = NodeId.parse(peer.substring(0, equals).strip());
            if (parsed.put(node, address("--peers", peer.substring(equals + 1).strip())) != null) {
                throw new IllegalArgumentException("--peers lists " + node + " twice");
            }
        }
        return parsed;
    }

    private Timeouts timeouts() {
        Timeouts base = Timeouts.preset(preset);
        int heartbeat = heartbeatMillis == null ? base.heartbeatMillis() : heartbeatMillis;
        if (electionMillis == null) {
            return base.withHeartbeat(heartbeat);
        }
        if (!electionMillis.matches("[0-9]{1,7}-[0-9]{1,7}")) {
            throw new IllegalArgumentException(
                    "--election-ms: '" + electionMillis + "' is not a valid range; expected MIN-MAX, such as 150-300");
        }
        int dash = electionMillis.indexOf('-');
        return Timeouts.fixed(
                heartbeat,
                Integer.parseInt(electionMillis.substring(0, dash)),
                Integer.parseInt(electionMillis.substring(dash + 1)));
    }

    private Compaction.Limits compaction() {
        long bytesMax = suitedToMap(
                within("--compact-mb", compactMib, 1, 1 << 20) << 20, Compaction.Limits.BYTES_DEFAULT, maps().log());
        return new Compaction.Limits(
                within("--compact-entries", compactEntries, 1, Long.MAX_VALUE),
                Math.min(bytesMax, Compaction.Limits.BYTES_MIN_DEFAULT),
                bytesMax,
                within("--compact-minutes", compactMinutes, 1, 1 << 30) * (60_000 / Timeouts.TICK_MILLIS),
                within("--compact-tail", compactTail, 0, Long.MAX_VALUE),
                Math.max(bytesMax, maps().log() / 2));
    }

    private DiskSpace.Limits space() {
        // The default map also has space for history at its default limit.
        long mapBytes = stateMapGib == null && testDiskMib == null ? maps().state() / 2 : maps().state();
        return new DiskSpace.Limits(
                suitedToMap(
                        within("--quota-mb", quotaMib, 1, 1 << 26) << 20,
                        ServerConfig.QUOTA_MIB_DEFAULT << 20,
                        mapBytes),
                within("--min-free-mb", minFreeMib, 0, 1 << 26) << 20);
    }

    private static long gib(String option, int gib) {
        return within(option, gib, 1, 65_536) << 30;
    }

    private static HostAndPort address(String option, String text) {
        HostAndPort address = HostAndPort.parseAuthority(text, -1);
        if (address == null || address.port() < 0 || address.port() > 65_535) {
            throw new IllegalArgumentException(
                    option + ": '" + text + "' is not a valid address; expected HOST:PORT, such as 127.0.0.1:8081");
        }
        return address;
    }
}
