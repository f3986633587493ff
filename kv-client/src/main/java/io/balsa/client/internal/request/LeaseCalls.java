package io.balsa.client.internal.request;

import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.LeaseInfo;
import io.balsa.client.LeasePage;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.JsonFields;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.NumberFields;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.support.TimeLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the calls for leases. */
public final class LeaseCalls {
    private static final String LEASES = "/v1/leases";
    private static final int PAGE_ITEMS = 1_000;

    private LeaseCalls() {}

    /** A lease that the servers have just granted or renewed for its full TTL. */
    public record Granted(long id, Duration ttl) {
        static Granted read(HttpTransport.Reply reply) throws IOException {
            NumberFields numbers = NumberFields.of(reply);
            // The client counts from its request, so the reduced ttlMillis of a late response would count the delay
            // twice.
            long millis = numbers.orElse("grantedTtlMillis", numbers.need("ttlMillis"));
            return new Granted(numbers.need("lease"), Duration.ofMillis(millis));
        }
    }

    /**
     * Builds an idempotent lease grant. Its deadline is at most half of the TTL, because a lease that arrived later
     * would be close to expiry.
     */
    public static Call<Granted> grant(Duration ttl, CallOptions given) {
        byte[] body = ("{\"ttl\":\"" + Lifetime.text(ttl) + "\"}").getBytes(StandardCharsets.US_ASCII);
        Duration inTime = ttl.dividedBy(2);
        CallOptions options =
                given.withDeadline(TimeLimit.min(given.deadline(), inTime)).withIdempotencyKey();
        return Requests.write("lease", null, "POST", RequestTarget.path(LEASES), body, Granted::read, options)
                .batchedAs(options.batchEntry(
                        BatchEntry.Queue.ACQUISITIONS,
                        BatchEntry.Op.GRANT,
                        null,
                        null,
                        Precondition.NONE,
                        Lifetime.ttl(ttl)));
    }

    /** Builds a lease renewal. It is idempotent and therefore retried like a read, and it is sent to the leader. */
    public static Call<Granted> keepAlive(long lease, CallOptions given) {
        CallOptions options = given.withConsistency(Consistency.LEASE);
        String target = options.withTimeout(target(lease, "/keepalive"));
        HttpTransport.Request request =
                new HttpTransport.Request("POST", target, Map.of(), HttpTransport.Request.NO_BODY);
        BatchEntry entry = BatchEntry.renewal(lease, options.deadline());
        return new Call<>(
                new Operation<>("keepAlive", name(lease), true, false, () -> request, entry, Granted::read), options);
    }

    /** Builds a lease revocation, whose result is the number of deleted keys. */
    public static Call<Long> revoke(long lease, CallOptions given) {
        return release(lease, given.withIdempotencyKey());
    }

    /**
     * Builds a revocation that is retried even without an idempotency key, which the servers would have to store. A
     * retry may then fail with {@code lease_not_found} although the first attempt was applied.
     */
    public static Call<Long> release(long lease, CallOptions options) {
        RequestTarget target = target(lease, "");
        return Requests.write("endLease", name(lease), "DELETE", target, Requests.NO_BODY, Responses::deleted, options)
                .batchedAs(options.batchEntry(
                        BatchEntry.Queue.RELEASES,
                        BatchEntry.Op.REVOKE,
                        null,
                        null,
                        Precondition.NONE,
                        Lifetime.of(lease)));
    }

    public static Call<LeaseInfo> info(long lease, CallOptions options) {
        RequestTarget target = target(lease, "");
        return Requests.read("leaseInfo", name(lease), target, reply -> info(JsonFields.of(reply)), options);
    }

    private static LeaseInfo info(JsonFields lease) throws IOException {
        return new LeaseInfo(
                lease.number("lease"),
                lease.millis("ttlMillis"),
                lease.millis("remainingMillis"),
                lease.number("keys"));
    }

    public static Call<LeasePage> list(@Nullable String cursor, CallOptions options) {
        RequestTarget target =
                RequestTarget.path(LEASES).with("limit", PAGE_ITEMS).with("cursor", cursor);
        return Requests.read("listLeases", null, target, LeaseCalls::page, options);
    }

    private static LeasePage page(HttpTransport.Reply reply) throws IOException {
        JsonFields page = JsonFields.of(reply).require("items");
        return new LeasePage(page.objects("items", LeaseCalls::item), page.textOrNull("cursor"));
    }

    private static LeasePage.Item item(JsonFields item) throws IOException {
        return new LeasePage.Item(info(item), item.textOrNull("owner"), item.textOrNull("lock"), item.flag("waiting"));
    }

    private static RequestTarget target(long lease, String suffix) {
        return RequestTarget.path(LEASES + "/" + Lifetime.checked(lease) + suffix);
    }

    private static Key name(long lease) {
        return Key.of(String.valueOf(lease));
    }
}
