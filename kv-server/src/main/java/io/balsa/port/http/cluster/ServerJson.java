package io.balsa.port.http.cluster;

import io.balsa.kv.Access;
import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.http.support.LocalSettings;
import io.balsa.port.http.support.Topology;
import io.balsa.report.health.Vitals;
import io.balsa.report.metrics.Metrics;
import io.balsa.report.metrics.RequestMeters;
import io.balsa.report.metrics.StoreSizes;
import io.balsa.report.metrics.StoreView;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;

/** Writes this server's status as JSON. Thread-safe. */
public final class ServerJson {
    private final ClusterView cluster;
    private final LocalSettings local;
    private final StoreView store;
    private final ElectionJournals journals;
    private final Metrics metrics;
    private final String version;

    public ServerJson(
            ClusterView cluster,
            LocalSettings local,
            StoreView store,
            ElectionJournals journals,
            Metrics metrics,
            String version) {
        this.cluster = cluster;
        this.local = local;
        this.store = store;
        this.journals = journals;
        this.metrics = metrics;
        this.version = version;
    }

    /** Writes the fields of the {@code /v1/status} response. */
    void status(JsonBuffer json, NodeStatus status) {
        StoreSizes sizes = store.sizes().get();
        json.field("id", status.id().toString());
        json.field("role", status.role());
        json.nullable("leader", status.leader());
        json.nullable(
                "leaderUrl", status.leader() == null ? null : cluster.httpUrl().apply(status.leader()));
        Topology.memberUrls(json, cluster, status);
        json.field("term", status.term());
        json.field("revision", status.state().revision());
        json.field("firstLogIndex", status.log().firstIndex());
        json.field("snapshotIndex", status.state().snapshotIndex());
        json.field("lastLogIndex", status.log().lastIndex());
        json.field("commitIndex", status.log().commitIndex());
        json.field("lastApplied", status.state().appliedIndex());
        json.field("writesPending", status.pending().writes());
        json.field("readsPending", status.pending().reads());
        json.field("unappliedBytes", status.pending().unappliedBytes());
        json.field("leaderChanges", status.leadership().changes());
        json.field("transferTerm", journals.transferTerm());
        json.field("readLeases", status.readLease().enabled());
        json.field("holdsLease", status.readLease().held());
        json.field("comparedIndex", status.comparisons().equalIndex());
        sizes(json, sizes);
        json.field("writable", store.spaceStatus().spaceAlarm() == null && status.data() != NodeStatus.Data.MISSING);
        json.field("data", status.data().name().toLowerCase(Locale.ROOT));
        json.field("setAsideStores", sizes.quarantinedStores());
        json.field("setAsideBytes", sizes.quarantinedBytes());
        json.field("version", version);
        json.field("clusterId", cluster.id());
        json.nullable("clusterUuid", cluster.uuid());
        json.nullable("claimedBy", cluster.claimedBy().get());
        json.field("uptimeSeconds", ManagementFactory.getRuntimeMXBean().getUptime() / 1000);
        json.field("dataDirectoryId", local.directoryId());
        json.field("commandVersion", status.membership().commandVersion());
        json.field("authentication", authentication());
        json.nullable("certificateExpiresAt", local.certificateExpiry().get());
        location(json);
        json.field("connections", local.connections().getAsInt());
        json.field("connectionsMax", local.connectionsMax());
        Vitals vitals = cluster.vitals().get();
        json.field("flushMillis", vitals.speed().flushMillis());
        json.field("pauseMillis", vitals.speed().pauseMillis());
        json.field("sustainedDelayMillis", vitals.speed().sustainedMillis());
        json.field("stalledMillis", vitals.stalledMillis());
        json.field("leaseHoldMillis", vitals.leaseHoldMillis());
        json.field("leaderContactMillis", vitals.leaderContactMillis());
        json.field("leaderPriority", vitals.offeredPriority());
        json.beginArray("reachable");
        vitals.reachable().forEach(json::textElement);
        json.endArray();
        json.beginObject("sharedSettings");
        local.shared().forEach(json::field);
        json.endObject();
    }

    private void location(JsonBuffer json) {
        json.nullable("raftAddress", local.raftAddress());
        json.field("nodeName", local.location().nodeName());
        json.field("zone", local.location().zone());
    }

    private static void sizes(JsonBuffer json, StoreSizes sizes) {
        json.field("logBytes", sizes.logBytes());
        json.field("stateBytes", sizes.stateBytes());
        json.field("fileBytes", sizes.usage().fileBytes());
        json.field("liveBytes", sizes.usage().liveBytes());
        json.field("diskFreeBytes", sizes.usage().diskFreeBytes());
        json.field("snapshotBytes", sizes.usage().snapshotBytes());
        json.field("snapshotMissingBytes", sizes.usage().snapshotMissingBytes());
    }

    private String authentication() {
        Access access = cluster.node().access();
        if (access.isAuthEnabled()) {
            return "on";
        }
        return access.isTurnedOff() && local.hasAuthSetting() ? "turned_off" : "off";
    }

    /** Returns this server's report, which is one element of {@code /v1/cluster/servers}. */
    public byte[] report() {
        NodeStatus status = cluster.node().status();
        JsonBuffer json = new JsonBuffer();
        json.beginObject();
        json.beginObject("status");
        status(json, status);
        if (local.isRaftOpen()) {
            json.field("raftPortOpen", true);
        }
        json.endObject();
        json.field("roomBytes", store.sizes().get().freeBytes());
        json.field(
                "quotaFreeBytes",
                Math.max(0, store.quotaBytes() - store.sizes().get().quotaUsedBytes()));
        long tokenCreatedMillis = local.tokenCreatedMillis().getAsLong();
        if (tokenCreatedMillis >= 0) {
            json.field("operatorTokenCreatedMillis", tokenCreatedMillis);
        }
        json.beginArray("followers");
        for (NodeStatus.Member member : status.members()) {
            if (status.isLeader() && !member.id().equals(status.id())) {
                json.beginObject();
                json.field("id", member.id().toString());
                json.field("lag", Math.max(0, status.log().lastIndex() - member.matchIndex()));
                json.field("sinceContactMillis", member.sinceContactMillis());
                json.field("lostEntries", member.hasLostEntries());
                json.endObject();
            }
        }
        json.endArray();
        json.beginObject("operations");
        numbers(json, "upToMicros", RequestMeters.boundsMicros());
        numbers(json, "writes", metrics.requests().writes());
        numbers(json, "reads", metrics.requests().reads());
        json.endObject();
        json.endObject();
        return json.between("", "").array();
    }

    private static void numbers(JsonBuffer json, String name, List<Long> numbers) {
        json.beginArray(name);
        numbers.forEach(json::element);
        json.endArray();
    }
}
