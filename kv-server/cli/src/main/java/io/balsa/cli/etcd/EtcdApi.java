package io.balsa.cli.etcd;

import io.balsa.base.json.JsonLine;
import io.balsa.base.json.JsonObject;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The methods of etcd's API that an import needs. A failed call throws {@link GatewayException}. */
public final class EtcdApi {
    /** The maximum size of a key and its value: a request of 1.5 MiB, without the encoding of a put with a lease. */
    public static final int PUT_BYTES_MAX = (3 << 19) - 18;

    /** The identity and the current revision of a cluster. */
    public record Header(String clusterId, long revision) {}

    /** A permission of a role. An empty {@code end} means one key, and a zero byte all keys from {@code key} on. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Permission(byte[] key, byte[] end, boolean reads, boolean writes) {}

    private static final int BALSA_PAGE_KEYS = 500;

    private final Gateway gateway;
    private final int pageKeys;

    private EtcdApi(Gateway gateway, int pageKeys) {
        this.gateway = gateway;
        this.pageKeys = pageKeys;
    }

    /** Uses small pages: etcd builds each in memory, and does not reveal the size of a value without sending it. */
    public static EtcdApi ofEtcd(Gateway gateway) {
        return new EtcdApi(gateway, KeyPage.SAFE_KEYS);
    }

    public static EtcdApi ofBalsa(Gateway gateway) {
        return new EtcdApi(gateway, BALSA_PAGE_KEYS);
    }

    /** Returns whether the v2 API is on, and lists a key or requires credentials. */
    public boolean mayHaveV2Keys() throws IOException {
        String root = gateway.peek("/v2/keys/");
        return root.contains("\"nodes\":") || root.contains("\"errorCode\":110");
    }

    /** Makes a linearizable read, which needs a permission only on the prefix. */
    public Header header(byte[] prefix) throws IOException {
        JsonObject header = gateway.call("kv/range", json -> {
                    json.writeBinaryProperty("key", Arrays.copyOf(prefix, prefix.length + 1));
                    json.writeBooleanProperty("count_only", true);
                })
                .object("header");
        return new Header(header.text("cluster_id"), header.number("revision", 0));
    }

    public KeyPages keys(byte[] prefix) throws IOException {
        return new KeyPages(gateway, prefix, pageKeys, false);
    }

    public KeyPages keysWithoutValues(byte[] prefix) throws IOException {
        return new KeyPages(gateway, prefix, pageKeys, true);
    }

    /** Writes the keys in one revision. */
    public void put(List<EtcdKey> keys) throws IOException {
        if (keys.size() == 1) { // The largest values do not fit into a transaction.
            gateway.call("kv/put", putRequest(keys.getFirst()));
        } else {
            transact("request_put", keys, EtcdApi::putRequest);
        }
    }

    private static JsonLine.Members putRequest(EtcdKey key) {
        return json -> {
            json.writeBinaryProperty("key", key.key());
            json.writeBinaryProperty("value", key.value());
            json.writeStringProperty("lease", Long.toString(key.lease()));
        };
    }

    public void delete(List<EtcdKey> keys) throws IOException {
        transact("request_delete_range", keys, key -> json -> json.writeBinaryProperty("key", key.key()));
    }

    private void transact(String operation, List<EtcdKey> keys, Function<EtcdKey, JsonLine.Members> request)
            throws IOException {
        gateway.call("kv/txn", json -> {
            json.writeArrayPropertyStart("success");
            for (EtcdKey key : keys) {
                json.writeStartObject();
                json.writeObjectPropertyStart(operation);
                request.apply(key).write(json);
                json.writeEndObject();
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    public Set<Long> leases() throws IOException {
        return gateway.call("lease/leases", json -> {}).objects("leases").stream()
                .map(lease -> lease.number("ID", 0))
                .collect(Collectors.toSet());
    }

    /** Returns the TTL with which a lease was granted, or 0 if it has ended or has less than a second left. */
    public long grantedSeconds(long lease) throws IOException {
        JsonObject response =
                gateway.call("lease/timetolive", json -> json.writeStringProperty("ID", Long.toString(lease)));
        return response.number("TTL", 0) > 0 ? response.number("grantedTTL", 0) : 0;
    }

    /** Grants a lease, unless it exists. */
    public void grant(long lease, long seconds) throws IOException {
        try {
            gateway.call("lease/grant", json -> {
                json.writeStringProperty("ID", Long.toString(lease));
                json.writeNumberProperty("TTL", seconds);
            });
        } catch (GatewayException failure) {
            if (!failure.is(GatewayException.Reason.LEASE_EXISTS)) {
                throw failure;
            }
        }
    }

    public List<String> users() throws IOException {
        return gateway.call("auth/user/list", json -> {}).texts("users");
    }

    public List<String> rolesOf(String user) throws IOException {
        return gateway.call("auth/user/get", json -> json.writeStringProperty("name", user))
                .texts("roles");
    }

    public List<String> roles() throws IOException {
        return gateway.call("auth/role/list", json -> {}).texts("roles");
    }

    public List<Permission> permissionsOf(String role) throws IOException {
        return gateway.call("auth/role/get", json -> json.writeStringProperty("role", role)).objects("perm").stream()
                .map(EtcdApi::permission)
                .toList();
    }

    private static Permission permission(JsonObject json) {
        String type = json.has("permType") ? json.text("permType") : "READ";
        return new Permission(
                json.base64("key"), json.base64("range_end"), type.contains("READ"), type.contains("WRITE"));
    }
}
