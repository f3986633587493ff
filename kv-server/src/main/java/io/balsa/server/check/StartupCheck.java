package io.balsa.server.check;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.base.logging.ShellWords;
import io.balsa.node.StorageException;
import io.balsa.node.loop.Compaction;
import io.balsa.server.check.StartupReport.Item;
import io.balsa.server.check.StartupReport.Severity;
import io.balsa.server.config.Listeners;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.DirectorySummary;
import io.balsa.tls.CertificateCheck;
import io.balsa.tls.CertificateHosts;
import io.balsa.tls.TlsConfig;
import io.balsa.tls.TokenFile;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates settings against this machine and the data directory, for a start, {@code --check} and {@code balsa doctor}
 * alike. It changes nothing, and works while the server is running.
 */
public final class StartupCheck {
    private static final String CERTIFICATE_EXPIRES = "certificate-expires";
    private static final String SANDBOX_ADVICE = "Under systemd, also add the directory to the unit's ReadWritePaths.";

    private final ServerConfig config;
    private final StartupReport report = new StartupReport();
    /** The TLS problems reported so far. Both ports usually share their files, and each problem is reported once. */
    private final Set<String> tlsProblems = new HashSet<>();

    private StartupCheck(ServerConfig config) {
        this.config = config;
    }

    /** Runs the checks outside the server, which has at most the given capacity. */
    public static StartupReport run(ServerConfig config, ConnectionCapacity capacity) {
        return run(config, capacity.limit(config, false));
    }

    private static StartupReport run(ServerConfig config, int connectionsMax) {
        StartupCheck check = new StartupCheck(config);
        check.dataDirectory();
        new AddressCheck(config, check.report).run();
        new ExposureCheck(config).checkRaftPort(check.report);
        check.tls(config.tls().http());
        check.tls(config.tls().raft());
        check.operatorToken();
        check.auditLog();
        check.limits(connectionsMax);
        return check.report;
    }

    /** Runs the checks and logs notes and warnings. Throws an IOException that lists the errors, if any. */
    public static void beforeStart(ServerConfig config, ConnectionCapacity capacity, int connectionsMax)
            throws IOException {
        StartupReport report = run(config, connectionsMax);
        capacity.check(config, report);
        log(report);
        List<Item> errors = report.of(Severity.ERROR);
        if (!errors.isEmpty()) {
            throw new IOException(errors.stream().map(Item::text).collect(Collectors.joining("\n")));
        }
    }

    public static void log(StartupReport report) {
        report.of(Severity.NOTE).forEach(note -> LOG.info("{}", note.text()));
        for (Item warning : report.of(Severity.WARNING)) {
            // The TLS port already logs the expiry whenever it loads a certificate.
            if (!warning.name().equals(CERTIFICATE_EXPIRES)) {
                LOG.warn("{}", warning.text());
            }
        }
    }

    private void dataDirectory() {
        Path path = config.dataDirectory();
        String deadLink = DataDirectory.deadLink(path);
        if (deadLink != null) {
            report.error("data-not-writable", "--data-dir", deadLink, DataDirectory.DEAD_LINK_ADVICE);
            return;
        }
        String problem = writeProblem(path, true);
        boolean isDirectoryWritable = problem == null;
        for (String file : List.of("lock", "log/data.mdb", "state/data.mdb")) {
            problem = problem != null ? problem : writeProblem(path.resolve(file), false);
        }
        if (problem != null) {
            report.error(
                    "data-not-writable",
                    "--data-dir",
                    problem,
                    isDirectoryWritable
                            ? "Run this as the server's user. If another user restored or copied the files, run as root: "
                                    + ShellWords.command(
                                            "chown", "-R", System.getProperty("user.name") + ":", path.toString())
                            : "Run this as the server's user, and choose a directory that this user owns. "
                                    + SANDBOX_ADVICE);
            return;
        }
        try {
            DirectorySummary directory =
                    DataDirectory.inspect(path, config.cluster().id(), config.id());
            new MembershipCheck(config, directory, report).run();
        } catch (StorageException unusable) {
            report.error(
                    "wrong-directory",
                    "--data-dir",
                    String.valueOf(unusable.getMessage()),
                    "Check --data-dir, --id and --cluster-id.");
        }
    }

    /** Returns why {@code path} can be neither written nor created, or null if it can. */
    private static @Nullable String writeProblem(Path path, boolean directory) {
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null && !Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return writeProblem(parent, true);
        }
        if (Files.isDirectory(path) != directory) {
            return path + (directory ? " is not a directory" : " is a directory");
        }
        try {
            path.getFileSystem().provider().checkAccess(path, AccessMode.WRITE);
            return null;
        } catch (IOException denied) {
            String reason = denied instanceof FileSystemException failure ? failure.getReason() : null;
            return path + " is not writable for user " + System.getProperty("user.name")
                    + (reason == null ? "" : " (" + reason + ")");
        }
    }

    private void tls(@Nullable TlsConfig tls) {
        if (tls == null || tls.isFromToken()) {
            return;
        }
        TlsConfig http = config.tls().http();
        String prefix = http != null && http.certificate().equals(tls.certificate()) ? "--tls-" : "--raft-tls-";
        try {
            CertificateCheck files = CertificateCheck.of(tls);
            expiry(
                    CERTIFICATE_EXPIRES,
                    prefix + "cert",
                    tls.certificate(),
                    files.expiry(),
                    "Renew it with 'balsa cert --renew " + config.id()
                            + "' on the machine that has the CA's key, or through your own CA. No restart is needed.");
            expiry(
                    "ca-expires",
                    prefix + "ca",
                    tls.caFile(),
                    files.caExpiry(),
                    "Add a new CA certificate on all servers and clients, then replace their certificates.");
            if (tls.equals(http)) { // Servers do not check each other's host names.
                advertisedHosts(tls.certificate(), files.hosts());
            }
        } catch (IOException unusable) {
            String problem = String.valueOf(unusable.getMessage());
            if (tlsProblems.add(problem)) {
                report.error("unusable-file", prefix + "*", problem, "Correct the file or the setting.");
            }
        }
        if (tls.optional() && tls.clientCertificates() == TlsConfig.ClientCertificates.REQUIRED) {
            report.ignored(
                    "--tls-client-auth",
                    "with --tls-optional, plain HTTP clients need no certificate",
                    "Remove --tls-optional once all clients use TLS.");
        }
    }

    private void advertisedHosts(Path certificate, CertificateHosts covered) {
        HostAndPort etcd = config.addresses().etcdAddress();
        List<String> hosts = Stream.of(
                        Listeners.httpUrl(config, config.addresses().http().port()),
                        etcd == null ? "" : Listeners.etcdUrl(config, etcd.port()))
                .filter(url -> url.matches("(?i)https://.+"))
                .map(url -> Listeners.hostOf(url.toLowerCase(Locale.ROOT)))
                .distinct()
                .toList();
        List<String> missing =
                hosts.stream().filter(host -> !covered.covers(host)).toList();
        if (!missing.isEmpty()) {
            report.warning(
                    "certificate-host",
                    "--tls-cert",
                    "clients are sent to " + String.join(" and ", missing) + ", but " + certificate
                            + " is valid only for " + covered,
                    "Replace it with 'balsa cert --renew " + config.id() + "=" + String.join(",", hosts)
                            + "' on the machine that has the CA's key, or through your own CA. Append any other hosts that clients use, separated by commas. No restart is needed.");
        }
    }

    private void expiry(String name, String option, @Nullable Path file, @Nullable Instant expiry, String advice) {
        String problem = file + " is valid only until " + expiry;
        if (expiry != null && CertificateCheck.expiresSoon(expiry) && tlsProblems.add(problem)) {
            report.warning(name, option, problem, advice);
        }
    }

    private void operatorToken() {
        Path file = config.access().operatorToken();
        if (file == null) {
            return;
        }
        if (!config.access().authEnabled()) {
            report.note(
                    "--operator-token",
                    "does not turn authentication on by itself",
                    "If authentication is off, add --auth.");
        }
        try {
            TokenFile.read(file);
        } catch (IOException unusable) {
            String problem = String.valueOf(unusable.getMessage());
            report.error("unusable-file", "--operator-token", problem, "Correct the file or the setting.");
        }
    }

    private void auditLog() {
        String problem = writeProblem(config.auditLog(), false);
        if (problem != null
                && report.items().stream().noneMatch(item -> item.problem().equals(problem))) {
            report.ignored(
                    "--audit-log",
                    "nothing is audited, because " + problem,
                    "Choose a file that the server can write. " + SANDBOX_ADVICE);
        }
    }

    /**
     * Warns of configured limits that have no effect because another limit is lower. Limits at their default value are
     * skipped.
     */
    private void limits(int connectionsMax) {
        Compaction.Limits compaction = config.compaction();
        long tailMax = compaction.entriesMax() / 2;
        if (compaction.retainedEntries() > tailMax
                && compaction.retainedEntries() != Compaction.Limits.RETAINED_ENTRIES_DEFAULT) {
            report.ignored(
                    "--compact-tail",
                    "at most " + tailMax + " entries are kept, half of --compact-entries",
                    "Raise --compact-entries.");
        }
        if (config.perClient().connectionsMax() > connectionsMax) {
            report.ignored(
                    "--client-connections",
                    "the server accepts at most " + connectionsMax + " connections in total",
                    "Lower it, or raise --max-connections.");
        }
    }
}
