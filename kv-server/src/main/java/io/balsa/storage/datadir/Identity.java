package io.balsa.storage.datadir;

import io.balsa.base.json.JsonFactories;
import io.balsa.base.json.JsonLine;
import io.balsa.base.platform.AtomicFile;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/**
 * The cluster and server that a data directory belongs to, stored as one line of JSON.
 *
 * <pre>
 * {"format":1,"cluster":"kon-tiki","node":"n1","directory":"0f3c…","members":"n1=10.0.0.1:9081/0f3c…,n2=…"}
 * </pre>
 *
 * @param directoryId 32 random hexadecimal digits, which distinguish a wiped disk from the one that stored a vote
 * @param leaseGrantMillis the longest read lease that this server may ever have granted (see {@code raft.ReadLeases}), or 0
 * @param members the cluster's initial membership, or null if this directory did not take part in the bootstrap
 * @param known the latest members, for use when the log cannot be read
 * @param replaces the directory ID of the last store that was quarantined here, or null
 * @param moving the name of the target subdirectory while a quarantine is in progress, otherwise null
 */
record Identity(
        Cluster cluster,
        NodeId node,
        String directoryId,
        long leaseGrantMillis,
        @Nullable Membership members,
        KnownMembers known,
        @Nullable String replaces,
        @Nullable String moving) {
    private static final int FORMAT = 1;
    private static final int FILE_BYTES_MAX = 64 << 10;
    private static final int ID_BYTES = 16;

    /**
     * The cluster that the directory belongs to. A file may have only its ID.
     *
     * @param uuid empty until it is known
     * @param isImplicit whether this server created the cluster only because it had neither peers nor join
     */
    record Cluster(String id, String uuid, boolean isUuidCommitted, boolean isImplicit) {
        String committedUuid() {
            return isUuidCommitted ? uuid : "";
        }

        Cluster withoutUncommittedUuid() {
            return isUuidCommitted ? this : new Cluster(id, "", false, isImplicit);
        }
    }

    String clusterId() {
        return cluster.id();
    }

    static Identity create(String clusterId, NodeId node) {
        byte[] random = new byte[ID_BYTES];
        new SecureRandom().nextBytes(random);
        return new Identity(
                new Cluster(clusterId, "", false, false),
                node,
                HexFormat.of().formatHex(random),
                0,
                null,
                KnownMembers.NONE,
                null,
                null);
    }

    Identity withInitialMembership(Membership first) {
        return new Identity(cluster, node, directoryId, leaseGrantMillis, first, known.after(first), replaces, moving);
    }

    Identity withLeaseGrant(long millis) {
        long longest = Math.max(leaseGrantMillis, millis);
        return new Identity(cluster, node, directoryId, longest, members, known, replaces, moving);
    }

    /** Returns this identity for a new cluster in which this server is the only member. */
    Identity forNewCluster(String newClusterId) {
        return new Identity(
                new Cluster(newClusterId, "", false, false),
                node,
                directoryId,
                leaseGrantMillis,
                null,
                KnownMembers.NONE.after(Membership.of(node)),
                null,
                null);
    }

    Identity withCluster(Cluster changed) {
        return new Identity(changed, node, directoryId, leaseGrantMillis, members, known, replaces, moving);
    }

    Identity withKnownMembers(Membership newest) {
        return new Identity(
                cluster, node, directoryId, leaseGrantMillis, members, known.after(newest), replaces, moving);
    }

    /**
     * Returns the identity to store when the quarantine of a corrupt store begins. It has a new directory ID, and
     * records the old directory ID and the quarantine's name. With that new ID, an outdated UUID would lock the server out.
     */
    Identity withQuarantineStarted(String quarantineName) {
        String created = create(clusterId(), node).directoryId;
        return new Identity(
                cluster.withoutUncommittedUuid(),
                node,
                created,
                leaseGrantMillis,
                null,
                known,
                directoryId,
                quarantineName);
    }

    /** Forgets the current members, because a directory that knows them must have a store. */
    Identity withQuarantineFinished() {
        KnownMembers none = new KnownMembers(List.of(), List.of(), known.former());
        return new Identity(cluster, node, directoryId, leaseGrantMillis, members, none, replaces, null);
    }

    private static String text(Membership members) {
        return members.members().stream()
                .map(member -> member.id() + "=" + member.address() + "/" + member.directoryId())
                .collect(Collectors.joining(","));
    }

    /** Parses the output of {@link #text}, and throws IllegalArgumentException if it is malformed. */
    private static Membership members(String clusterId, String text) {
        List<Member> members = new ArrayList<>();
        for (String member : text.split(",", -1)) {
            int equals = member.indexOf('=');
            int slash = member.lastIndexOf('/');
            if (equals < 0 || slash < equals) {
                throw new IllegalArgumentException("invalid member '" + member + "'");
            }
            members.add(new Member(
                    NodeId.parse(member.substring(0, equals)),
                    Member.Role.VOTER,
                    member.substring(slash + 1),
                    member.substring(equals + 1, slash)));
        }
        if (members.size() > Membership.MEMBERS_MAX
                || members.stream().map(Member::id).distinct().count() < members.size()) {
            throw new IllegalArgumentException("'" + text + "' lists duplicate or too many servers");
        }
        return new Membership(0, clusterId, members);
    }

    /** Durably and atomically replaces {@code file} with this identity. */
    void writeTo(Path file) throws IOException {
        new AtomicFile(file, ".new", AtomicFile.DEFAULT_MODE, AtomicFile.Flush.CONTENT_AND_NAME)
                .write((toJson() + "\n").getBytes(StandardCharsets.UTF_8));
    }

    String toJson() {
        return JsonLine.of(json -> {
            json.writeNumberProperty("format", FORMAT);
            json.writeStringProperty("cluster", clusterId());
            json.writeStringProperty("node", node.toString());
            json.writeStringProperty("directory", directoryId);
            if (!cluster.uuid().isEmpty()) {
                json.writeStringProperty("clusterUuid", cluster.uuid());
            }
            if (cluster.isUuidCommitted()) {
                json.writeBooleanProperty("uuidCommitted", true);
            }
            if (cluster.isImplicit()) {
                json.writeBooleanProperty("implicit", true);
            }
            if (leaseGrantMillis > 0) {
                json.writeNumberProperty("pledgeMillis", leaseGrantMillis);
            }
            if (members != null) {
                json.writeStringProperty("members", text(members));
            }
            writeIds(json, "voters", known.voters());
            writeIds(json, "learners", known.learners());
            writeIds(json, "former", known.former());
            if (replaces != null) {
                json.writeStringProperty("replaces", replaces);
            }
            if (moving != null) {
                json.writeStringProperty("moving", moving);
            }
        });
    }

    private static void writeIds(JsonGenerator json, String field, List<NodeId> ids) {
        if (!ids.isEmpty()) {
            json.writeStringProperty(field, ids.stream().map(NodeId::toString).collect(Collectors.joining(",")));
        }
    }

    /** Reads the output of {@link #writeTo}, and throws {@link StorageException} if it is malformed. */
    static Identity readFrom(Path file) throws IOException {
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw unreadable(file, "invalid size of " + Files.size(file) + " bytes", null);
        }
        return read(Files.readAllBytes(file), file);
    }

    /** @param file the source of the bytes, for error messages */
    static Identity read(byte[] bytes, Path file) {
        Map<String, String> fields = fields(bytes, file);
        if (!String.valueOf(FORMAT).equals(fields.get("format"))) {
            throw new StorageException(
                    file + " has format " + fields.get("format") + ", but this build supports format " + FORMAT
                            + ". Run the version of Balsa that wrote it, or a newer one.");
        }
        String cluster = fields.get("cluster");
        String node = fields.get("node");
        String directory = fields.get("directory");
        if (cluster == null || node == null || directory == null || !directory.matches("[0-9a-f]{32}")) {
            throw unreadable(file, "missing or invalid fields in " + fields, null);
        }
        try {
            String members = fields.get("members");
            long leaseGrantMillis = Long.parseLong(fields.getOrDefault("pledgeMillis", "0"));
            if (leaseGrantMillis < 0) {
                throw new IllegalArgumentException("invalid read lease duration of " + leaseGrantMillis + " ms");
            }
            Membership first = members == null ? null : members(cluster, members);
            return new Identity(
                    new Cluster(
                            cluster,
                            uuid(fields.get("clusterUuid")),
                            "true".equals(fields.get("uuidCommitted")),
                            "true".equals(fields.get("implicit"))),
                    NodeId.parse(node),
                    directory,
                    leaseGrantMillis,
                    first,
                    known(fields, first),
                    fields.get("replaces"),
                    moving(fields.get("moving")));
        } catch (IllegalArgumentException wrong) {
            throw unreadable(file, "missing or invalid fields in " + fields, wrong);
        }
    }

    private static String uuid(@Nullable String text) {
        return text == null ? "" : UUID.fromString(text).toString();
    }

    private static KnownMembers known(Map<String, String> fields, @Nullable Membership first) {
        List<NodeId> voters = ids(fields.get("voters"));
        return new KnownMembers(
                voters.isEmpty() && first != null ? first.voters() : voters,
                ids(fields.get("learners")),
                ids(fields.get("former")));
    }

    private static List<NodeId> ids(@Nullable String text) {
        return text == null
                ? List.of()
                : Stream.of(text.split(",", -1)).map(NodeId::parse).toList();
    }

    private static @Nullable String moving(@Nullable String name) {
        if (name != null && !name.matches(Quarantine.PREFIX + "[0-9TZ-]+")) {
            throw new IllegalArgumentException("invalid quarantine directory name '" + name + "'");
        }
        return name;
    }

    private static Map<String, String> fields(byte[] bytes, Path file) {
        Map<String, String> fields = new TreeMap<>();
        try (JsonParser json = JsonFactories.DEFAULT.createParser(ObjectReadContext.empty(), bytes)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw unreadable(file, "it is not a JSON object", null);
            }
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = json.currentName();
                if (!json.nextToken().isScalarValue()) {
                    throw unreadable(file, "'" + name + "' is neither a string nor a number", null);
                }
                fields.put(name, json.getString());
            }
        } catch (JacksonException broken) {
            throw unreadable(file, "it is not JSON", broken);
        }
        return fields;
    }

    private static StorageException unreadable(Path file, String found, @Nullable Exception cause) {
        String message = file + " cannot be parsed: " + found + ".";
        return cause == null ? new CorruptStoreException(message) : new CorruptStoreException(message, cause);
    }
}
