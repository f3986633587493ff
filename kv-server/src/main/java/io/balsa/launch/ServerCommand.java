package io.balsa.launch;

import io.balsa.cli.settings.Settings;
import io.balsa.cli.support.RawArguments;
import io.balsa.logging.Logging;
import io.balsa.node.Compaction;
import io.balsa.node.Timeouts;
import io.balsa.raft.NodeId;
import io.balsa.server.check.ServiceUserCheck;
import io.balsa.server.check.StartupCheck;
import io.balsa.server.check.StartupReport;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.DiskSpace;
import io.balsa.storage.Store;
import io.vertx.core.net.HostAndPort;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code balsa server}: runs one server until it is told to end (SIGTERM, SIGINT) or has to halt. */
@Command(
        name = "server",
        description =
                "Run one server of a cluster until SIGTERM or SIGINT, on which it hands its leadership over first.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Example: a server that others can reach, and use with a token; 'balsa cert' makes the files:",
            "  balsa server --id n1 --data-dir data/n1 --auth \\",
            "    --http 10.0.0.1:8081 --raft 10.0.0.1:9081 --tls-ca certs/ca.pem \\",
            "    --tls-cert certs/n1.pem --tls-key certs/n1-key.pem",
            "",
            "Example: a cluster of one, for this machine alone:",
            "  balsa server --id n1 --data-dir data/n1",
            "",
            "Example: the first of three:",
            "  balsa server --id n1 --data-dir data/n1 \\",
            "    --http 127.0.0.1:8081 --raft 127.0.0.1:9081 \\",
            "    --peers n1=127.0.0.1:9081,n2=127.0.0.1:9082,n3=127.0.0.1:9083",
            "",
            "Example: one more server of a cluster that exists:",
            "  balsa server --id n4 --data-dir data/n4 \\",
            "    --http 127.0.0.1:8084 --raft 127.0.0.1:9084 --join",
            "  balsa member add n4=127.0.0.1:9084",
            "",
            "@FILE stands for the arguments in that file.",
            "Exit codes: 0 ended as told, 2 wrong usage, 4 could not start, 70 halted: a failed disk or a broken invariant."
        })
public final class ServerCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private CommandSpec spec;

    @Option(names = "--id", required = true, paramLabel = "nN", description = "This server's id: n1, n2, n3, ...")
    private String id = "";

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            converter = RawArguments.Directory.class,
            description = "Where this server keeps its log and state; created when missing, never shared.")
    private Path dataDirectory = Path.of("");

    @Option(
            names = Settings.FILE_OPTION,
            paramLabel = "FILE",
            description = {
                "Settings, one a line, like: data-dir = /var/lib/balsa. Also from BALSA_CONFIG.",
                "They are called as the options here without their hyphens in front. Variables like BALSA_SERVER_DATA_DIR count more"
                        + " than the file, options more than variables."
            })
    private @Nullable Path settings;

    @Option(
            names = "--check",
            description =
                    "Validate the settings, the files they name and the data directory as a start does, then exit. Changes nothing,"
                            + " and works while the server is running.")
    private boolean checkOnly;

    @Option(
            names = "--http",
            defaultValue = "127.0.0.1:8081",
            paramLabel = "HOST:PORT",
            description = "Where to serve clients. Default: ${DEFAULT-VALUE}")
    private String http = "";

    @Option(
            names = "--advertise-http",
            paramLabel = "URL",
            description =
                    "Where clients reach this server, for redirects. Default: http://HOST:PORT of --http, and when"
                            + " that is every address, 0.0.0.0, the HOST at which the other servers reach this one;"
                            + " https:// with --tls-cert, unless --tls-optional")
    private @Nullable String httpUrl;

    @Option(
            names = "--raft",
            defaultValue = "127.0.0.1:9081",
            paramLabel = "HOST:PORT",
            description = "Where to listen for the other servers. Default: ${DEFAULT-VALUE}")
    private String raft = "";

    @Option(
            names = "--peers",
            paramLabel = "nN=HOST:PORT,...",
            description =
                    "Every server of a new cluster with its --raft address; all must be up once for it to begin. Later"
                            + " the cluster itself remembers who belongs to it. Default: this server alone")
    private @Nullable String peers;

    @Option(
            names = "--advertise-raft",
            paramLabel = "HOST:PORT",
            description = "Where the other servers reach this one. Default: as --peers says, else --raft")
    private @Nullable String advertiseRaft;

    @Option(
            names = "--join",
            description = "The cluster exists: wait, without a vote, until its leader takes this server in"
                    + " (balsa member add). Not together with --peers.")
    private boolean join;

    @Option(
            names = "--cluster-id",
            paramLabel = "NAME",
            description = "The cluster's name; servers of another cluster are rejected. Default: that of the data"
                    + " directory; with --join, that of the cluster that adds this server; otherwise balsa.")
    private @Nullable String clusterId;

    @Option(
            names = "--preset",
            defaultValue = "standard",
            paramLabel = "lan|standard|wan",
            description =
                    "Timeouts: lan (heartbeat 50 ms, election 150-300), standard (50, 500-1000, and from 150 on while"
                            + " nothing delays what the leader sends), wan (500, 2500-5000). Default: ${DEFAULT-VALUE}")
    private String preset = "";

    @Option(
            names = "--scrub",
            defaultValue = "always",
            paramLabel = "always|never",
            description =
                    "Whether to read and check all of the store before serving. Without it damage is found where it"
                            + " is read, or it ends the process. Default: ${DEFAULT-VALUE}")
    private String scrub = "";

    @Option(names = "--heartbeat-ms", paramLabel = "MS", description = "Overrides the preset's heartbeat interval.")
    private @Nullable Integer heartbeatMillis;

    @Option(
            names = "--election-ms",
            paramLabel = "MIN-MAX",
            description = "Fixed election timeout, for example 150-300; turns automatic adjustment off.")
    private @Nullable String electionMillis;

    @Option(
            names = "--read-leases",
            description =
                    "The leader answers reads with ?consistency=lease alone. Set it on all servers. A killed leader is replaced"
                            + " later, after the shortest election timeout.")
    private boolean readLeases;

    @Option(
            names = "--log-map-gb",
            defaultValue = "64",
            paramLabel = "GIB",
            description = "Address space for the log: it can grow no larger. Default: ${DEFAULT-VALUE}")
    private int logMapGib;

    @Option(
            names = "--state-map-gb",
            defaultValue = "256",
            paramLabel = "GIB",
            description = "Address space for the state: it can grow no larger. Default: ${DEFAULT-VALUE}")
    private int stateMapGib;

    @Option(
            names = "--quota-mb",
            defaultValue = "" + ServerConfig.QUOTA_MIB_DEFAULT,
            paramLabel = "MIB",
            description =
                    "What the state may take: beyond it writes are refused (507) until deletes have made room. The same"
                            + " on all servers. Default: ${DEFAULT-VALUE}")
    private long quotaMib;

    @Option(
            names = "--min-free-mb",
            defaultValue = "64",
            paramLabel = "MIB",
            description =
                    "What must stay free on this server's disk, pages that it can use again included: with less, the"
                            + " leader refuses writes (507). Default: ${DEFAULT-VALUE}")
    private long minFreeMib;

    @Option(
            names = "--slow-commit-ms",
            defaultValue = "100",
            paramLabel = "MS",
            description = "Log and count each commit to the log that takes longer. Default: ${DEFAULT-VALUE}")
    private int slowCommitMillis;

    @Option(
            names = "--watch-mb",
            defaultValue = "64",
            paramLabel = "MIB",
            description =
                    "Memory for the last changes, from which watches that were cut off go on. Default: ${DEFAULT-VALUE}")
    private long watchMib;

    @Option(
            names = "--compact-entries",
            defaultValue = "" + Compaction.Limits.ENTRIES_DEFAULT,
            paramLabel = "N",
            description = "The log is cut when it has more entries; the last few MiB may stay longer."
                    + " Default: ${DEFAULT-VALUE}")
    private long compactEntries;

    @Option(
            names = "--compact-mb",
            defaultValue = "" + (Compaction.Limits.BYTES_DEFAULT >> 20),
            paramLabel = "MIB",
            description =
                    "The log is cut when its entries take more; above 16 MiB also when they take more than the state."
                            + " Default: ${DEFAULT-VALUE}")
    private long compactMib;

    @Option(
            names = "--compact-minutes",
            defaultValue = "" + Compaction.Limits.AGE_MINUTES_DEFAULT,
            paramLabel = "MIN",
            description = "Older entries are cut; counted from this server's start. Default: ${DEFAULT-VALUE}")
    private long compactMinutes;

    @Option(
            names = "--compact-tail",
            defaultValue = "" + Compaction.Limits.TAIL_DEFAULT,
            paramLabel = "N",
            description = "Entries that stay when the log is cut, for followers that are a little late; never more than"
                    + " half of the entries, and of the MiB, that it is cut at. Default: ${DEFAULT-VALUE}")
    private long compactTail;

    @Option(
            names = "--snapshot-mb-per-s",
            defaultValue = "64",
            paramLabel = "MIB",
            description = "How fast this server sends snapshots, to all followers together. Default: ${DEFAULT-VALUE}")
    private int snapshotMibPerSecond;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private ClientLimitOptions perClient = new ClientLimitOptions();

    @Option(
            names = "--auth",
            description =
                    "Turn authentication on, unless it was turned off with 'balsa access off'. Set it on all servers."
                            + " The leader prints the operator's token once.")
    private boolean auth;

    @Option(
            names = "--operator-token",
            paramLabel = "FILE",
            description =
                    "File with a token for the user operator, instead of the one that --auth prints, or to replace a lost one."
                            + " Reloaded when it changes. A deleted token stays revoked.")
    private @Nullable Path operatorToken;

    @Option(
            names = "--audit-log",
            paramLabel = "FILE",
            description =
                    "Who changed the cluster, and who was refused; lines of JSON. Default: audit.log in --data-dir")
    private @Nullable Path auditLog;

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            description = "The format of the log on standard output; json is one object per line. Default: text")
    private Logging.Format logFormat = Logging.Format.TEXT;

    @Override
    public Integer call() throws InterruptedException {
        Logging.use(logFormat);
        ServerConfig config = config();
        if (checkOnly) {
            return print(check(config));
        }
        StartupCheck.log(withUnknownVariables(new StartupReport()));
        ServerRunner run = new ServerRunner(config);
        // Beside the start, which others wait for.
        new Thread(() -> ShutdownSignals.exitWith(ServerRunner.EXIT_ENDED), "signals").start();
        Runtime.getRuntime().addShutdownHook(new Thread(run::stop, "shutdown"));
        return run.untilEnd();
    }

    /** Returns what a start would report. */
    StartupReport check(ServerConfig config) {
        StartupReport report = StartupCheck.run(config);
        ServiceUserCheck.run(config, report);
        return withUnknownVariables(report);
    }

    /** Only a warning, because Kubernetes sets variables such as BALSA_SERVER_PORT for a service named balsa-server. */
    private StartupReport withUnknownVariables(StartupReport report) {
        if (spec.defaultValueProvider() instanceof Settings sources) {
            sources.unknownVariables()
                    .forEach((name, closest) -> report.ignored(
                            name, "this environment variable is not a setting", "Did you mean " + closest + "?"));
        }
        return report;
    }

    private int print(StartupReport report) {
        for (StartupReport.Item item : report.items()) {
            spec.commandLine()
                    .getErr()
                    .println("balsa: " + item.severity().name().toLowerCase(Locale.ROOT) + ": " + item.text());
        }
        if (!report.of(StartupReport.Severity.ERROR).isEmpty()) {
            return ServerRunner.EXIT_COULD_NOT_START;
        }
        spec.commandLine().getOut().println("the settings are valid" + (settings == null ? "" : ": " + settings));
        return 0;
    }

    public ServerConfig config() {
        try {
            NodeId self = NodeId.parse(id);
            HostAndPort raftAddress = address("--raft", raft);
            HostAndPort httpAddress = address("--http", http);
            if (join && peers != null) {
                throw new IllegalArgumentException(
                        "--join and --peers are mutually exclusive: use --join for an existing cluster, or"
                                + " --peers for a new one");
            }
            SortedMap<NodeId, HostAndPort> told = peers(self, raftAddress);
            return new ServerConfig(
                    self,
                    new ServerConfig.Cluster(clusterId, join, told),
                    new ServerConfig.Addresses(
                            httpAddress,
                            httpUrl,
                            raftAddress,
                            advertised(told.getOrDefault(self, raftAddress), raftAddress)),
                    tls.config(),
                    perClient.limits(),
                    new ServerConfig.Access(auth, operatorToken),
                    dataDirectory,
                    auditLog == null ? dataDirectory.resolve("audit.log") : auditLog,
                    store(),
                    timeouts(),
                    readLeases,
                    compaction(),
                    within("--slow-commit-ms", slowCommitMillis, 1, 3_600_000),
                    within("--watch-mb", watchMib, 1, 65_536) << 20);
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
    }

    private Store.Config store() {
        return new Store.Config(
                scrub(),
                new Store.MapBytes(gib("--log-map-gb", logMapGib), gib("--state-map-gb", stateMapGib)),
                space(),
                within("--snapshot-mb-per-s", snapshotMibPerSecond, 1, 100_000) << 20);
    }

    private boolean scrub() {
        return switch (scrub) {
            case "always" -> true;
            case "never" -> false;
            default -> throw new IllegalArgumentException("--scrub must be always or never, not '" + scrub + "'");
        };
    }

    /** Where only the port is another one, the list of peers is older than {@code --raft}. */
    private HostAndPort advertised(HostAndPort told, HostAndPort raftAddress) {
        if (advertiseRaft != null) {
            return address("--advertise-raft", advertiseRaft);
        }
        return told.host().equals(raftAddress.host()) ? raftAddress : told;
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
        long bytesMax = within("--compact-mb", compactMib, 1, 1 << 20) << 20;
        return new Compaction.Limits(
                within("--compact-entries", compactEntries, 1, Long.MAX_VALUE),
                Math.min(bytesMax, Compaction.Limits.BYTES_MIN_DEFAULT),
                bytesMax,
                within("--compact-minutes", compactMinutes, 1, 1 << 30) * (60_000 / Timeouts.TICK_MILLIS),
                within("--compact-tail", compactTail, 0, Long.MAX_VALUE),
                Math.max(bytesMax, gib("--log-map-gb", logMapGib) / 2));
    }

    private DiskSpace.Limits space() {
        return new DiskSpace.Limits(
                within("--quota-mb", quotaMib, 1, 1 << 26) << 20,
                within("--min-free-mb", minFreeMib, 0, 1 << 26) << 20);
    }

    private static long gib(String option, int gib) {
        return within(option, gib, 1, 65_536) << 30;
    }

    private static long within(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(option + " must be " + min + " to " + max + ", not " + value);
        }
        return value;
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
