package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds the problems that one server's own status shows. */
final class ServerChecks {
    private static final String LOW_DISK_SPACE = "out-of-room";
    private static final String CERTIFICATE_EXPIRED = "certificate-expired";
    private static final String OUT_OF_CONNECTIONS = "out-of-connections";

    /** The share of the connection limit that is reported, as in the alert BalsaManyConnections. */
    private static final double CONNECTIONS_WARNING = 0.8;

    /** A full server stays slightly below its limit, because connections keep closing. */
    private static final double CONNECTIONS_FULL = 0.99;

    /** How long before its expiry a certificate is reported. The server's log uses the same threshold. */
    private static final Duration CERTIFICATE_WARNING = Duration.ofDays(7);

    /** A hold of the lease clock up to this long follows every restart, and is no problem. */
    private static final long LEASE_HOLD_MILLIS_MAX = 5_000;

    private ServerChecks() {}

    static List<Finding> of(JsonObject status, Instant now) {
        String id = status.text("id");
        List<Finding> findings = new ArrayList<>();
        if (isDataMissing(status)) {
            findings.add(
                    new Finding(
                            "data-missing",
                            id,
                            "its data files were deleted, moved or replaced while it was running, so it accepts no writes",
                            "If the other servers have a leader, stop it, empty its data directory, and start it with --join, and without --peers. Otherwise do not stop it before"
                                    + " you have run 'balsa backup FILE'. That is rejected only if another server has newer data, from which you can recover."));
        } else if (status.text("writable").equals("false")) {
            findings.add(
                    new Finding(
                            LOW_DISK_SPACE,
                            id,
                            "the server rejects writes that add data, because the quota is exceeded or a voter's disk is full",
                            "Delete keys, free disk space, or raise --quota-mb on all servers. If a server logs that its map is too small, raise --state-map-gb."));
        }
        if (status.has("certificateExpiresAt")) {
            certificate(id, Instant.parse(status.text("certificateExpiresAt")), now)
                    .ifPresent(findings::add);
        }
        long holdMillis = status.number("leaseHoldMillis", 0);
        if (holdMillis > LEASE_HOLD_MILLIS_MAX) {
            findings.add(new Finding(
                    "lease-clock-held",
                    id,
                    "no lease has expired for " + holdMillis / 1_000
                            + " s, because the servers cannot keep up with their clients",
                    "This ends when the clients have reconnected. If it recurs, give the servers more CPU."));
        }
        connections(id, status.number("connections", 0), status.number("connectionsMax", Long.MAX_VALUE))
                .ifPresent(findings::add);
        return findings;
    }

    private static Optional<Finding> connections(String server, long open, long limit) {
        if (open < limit * CONNECTIONS_WARNING) {
            return Optional.empty();
        }
        boolean isFull = open >= limit * CONNECTIONS_FULL;
        return Optional.of(new Finding(
                isFull ? OUT_OF_CONNECTIONS : "many-connections",
                server,
                open + " of its " + limit + " client connections are in use"
                        + (isFull ? ", so it refuses or disconnects new clients" : ""),
                "Raise --max-connections on all servers, with the heap and the limit on open files, or use fewer"
                        + " clients. See \"Connections\" in docs/operating/requirements.md."));
    }

    /** @param hasResynced whether the server has caught up with a leader */
    static Optional<Finding> quarantine(JsonObject status, boolean hasResynced) {
        if (status.number("setAsideStores", 0) == 0) {
            return Optional.empty();
        }
        return Optional.of(
                new Finding(
                        "store-set-aside",
                        status.text("id"),
                        "the server has quarantined a corrupt store",
                        hasResynced
                                ? "Check its disk for errors, and that the cluster has your latest writes. Then delete set-aside-TIME/ in its data directory."
                                : "Keep set-aside-TIME/ in its data directory until the server has caught up with a leader. It may be the only copy of some writes."));
    }

    /**
     * Returns a single finding if any server reports that {@code balsa access off} has overridden its {@code --auth}.
     */
    static Optional<Finding> authentication(Collection<Observations.Report> reports) {
        return reports.stream()
                .filter(report -> report.status().text("authentication").equals("turned_off"))
                .findAny()
                .map(report -> new Finding(
                        "authentication-off",
                        "the cluster",
                        "authentication was turned off with 'balsa access off', which overrides --auth",
                        "Run 'balsa access on'. To keep authentication off,"
                                + " remove --auth from the servers' settings instead."));
    }

    /** Returns a single finding if authentication is on, and any server's Raft port bypasses it. */
    static Optional<Finding> openRaftPorts(Collection<Observations.Report> reports) {
        List<String> open = reports.stream()
                .map(Observations.Report::status)
                .filter(status -> status.isTrue("raftPortOpen"))
                .map(status -> status.text("id"))
                .sorted()
                .toList();
        boolean authenticates = reports.stream()
                .anyMatch(report -> report.status().text("authentication").equals("on"));
        if (open.isEmpty() || !authenticates) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                Finding.RAFT_OPEN,
                String.join(", ", open),
                "despite authentication, anyone who can reach the Raft port could act as a server, and read and change all data",
                "Give all servers the same --operator-token, or certificates, and then remove --tls-optional."
                        + " See \"The Raft port\" in docs/operating/security.md."));
    }

    /** @param isDispensable whether the cluster can do without this server's data */
    static Finding noSpaceForSnapshot(JsonObject status, boolean isDispensable) {
        long missing = status.number("snapshotMissingBytes", 0);
        boolean hasOldCopy = status.number("revision", 0) > 0 && status.number("fileBytes", 0) > missing;
        return new Finding(
                "no-room-for-snapshot",
                status.text("id"),
                "the server cannot catch up, because its disk lacks at least " + ((missing >> 20) + 1)
                        + " MiB for the leader's snapshot",
                isDispensable && hasOldCopy
                        ? "Enlarge its disk. Alternatively, stop the server, empty its data directory and start it again,"
                                + " so that it needs space for only one copy of the data."
                        : "Enlarge its disk, remove other files from it, or delete keys.");
    }

    static boolean isDataMissing(JsonObject status) {
        return status.text("data").equals("missing");
    }

    /** Returns a finding if a certificate has expired or is about to. */
    private static Optional<Finding> certificate(String server, Instant expiry, Instant now) {
        if (expiry.isAfter(now.plus(CERTIFICATE_WARNING))) {
            return Optional.empty();
        }
        boolean hasExpired = expiry.isBefore(now);
        return Optional.of(new Finding(
                hasExpired ? CERTIFICATE_EXPIRED : "certificate-expires",
                server,
                "its TLS certificate " + (hasExpired ? "expired" : "expires") + " at " + expiry,
                "Renew it with 'balsa cert --renew " + server
                        + "' on the machine that has the CA's key, or through your own CA. No restart is needed."));
    }

    /** Returns whether requests already fail because of this finding. The others are warnings. */
    static boolean degradesService(Finding finding) {
        return List.of(LOW_DISK_SPACE, CERTIFICATE_EXPIRED, OUT_OF_CONNECTIONS).contains(finding.name());
    }
}
