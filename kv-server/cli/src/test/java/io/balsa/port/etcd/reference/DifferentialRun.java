package io.balsa.port.etcd.reference;

import static io.balsa.port.etcd.Messages.put;
import static io.balsa.port.etcd.Messages.single;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.CompactionResponse;
import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseLeasesRequest;
import io.balsa.etcd.proto.LeaseLeasesResponse;
import io.balsa.etcd.proto.LeaseRevokeRequest;
import io.balsa.etcd.proto.LeaseStatus;
import io.balsa.etcd.proto.LeaseTimeToLiveRequest;
import io.balsa.etcd.proto.LeaseTimeToLiveResponse;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.ResponseHeader;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Sends the same random requests to etcd and to a random Balsa server, and collects the differences. Both stores must start equal.
 * It works in rounds: each has one watch stream, and ends with a compaction once the stream has delivered its events.
 */
final class DifferentialRun {
    private static final int ROUND_REQUESTS = 150;
    private static final int DIFFERENCES_MAX = 5;

    final List<String> differences = new ArrayList<>();

    /** How often etcd gave each kind of response or error. */
    final Map<String, Integer> seen = new TreeMap<>();

    private final EtcdClient etcd;
    private final List<EtcdClient> balsa;
    private final Random random;
    private final RandomRequests requests;
    private int sent;

    DifferentialRun(EtcdClient etcd, List<EtcdClient> balsa, long seed) {
        this.etcd = etcd;
        this.balsa = balsa;
        this.random = new Random(seed);
        this.requests = new RandomRequests(random);
    }

    /** Sends at least this many requests, unless a round shows a difference. */
    void run(int count) throws InterruptedException {
        send(Methods.PUT, put("a", "first").build());
        compact(CompactionRequest.newBuilder()
                .setRevision(requests.revision)
                .setPhysical(true)
                .build());
        while (sent < count && differences.isEmpty()) {
            try (RecordedWatches expected = new RecordedWatches(etcd);
                    RecordedWatches actual = new RecordedWatches(anyServer())) {
                round(expected, actual);
            }
            compact(requests.compaction());
        }
    }

    private void round(RecordedWatches expected, RecordedWatches actual) throws InterruptedException {
        long lastStart = 0;
        for (int i = 0; i < ROUND_REQUESTS && differences.size() < DIFFERENCES_MAX; i++) {
            if (random.nextInt(12) > 0) {
                sendAny();
                continue;
            }
            WatchCreateRequest watch = requests.watch();
            lastStart = Math.max(lastStart, watch.getStartRevision());
            sent++;
            if (watch.getStartRevision() > 0 && watch.getStartRevision() < requests.compacted) {
                watchCompacted(watch);
            } else {
                compare(watch, expected.create(watch), actual.create(watch));
            }
        }
        while (requests.revision < lastStart) {
            send(Methods.PUT, put("a", "filler").build());
        }
        if (differences.isEmpty()) {
            expected.readUpTo(requests.revision);
            actual.readUpTo(requests.revision);
            for (Map.Entry<Long, List<Event>> watch : expected.events.entrySet()) {
                long id = watch.getKey();
                compareEvents(id, watch.getValue(), actual.events.getOrDefault(id, List.of()));
                compare("cancel watch " + id, expected.cancel(id), actual.cancel(id));
            }
        }
    }

    /** Uses a separate stream, because etcd stops reporting progress on a stream that has had a compacted watch. */
    private void watchCompacted(WatchCreateRequest watch) throws InterruptedException {
        try (RecordedWatches expected = new RecordedWatches(etcd);
                RecordedWatches actual = new RecordedWatches(anyServer())) {
            compare(watch, expected.create(watch), actual.create(watch));
            if (!expected.events.isEmpty() && !actual.events.isEmpty()) {
                seen.merge("compacted watch", 1, Integer::sum);
                compare(watch, expected.until(any -> true), actual.until(any -> true));
            }
        }
    }

    private void sendAny() throws InterruptedException {
        int kind = random.nextInt(100);
        if (kind < 22) {
            send(Methods.PUT, requests.putRequest());
        } else if (kind < 48) {
            send(Methods.RANGE, requests.range());
        } else if (kind < 51) {
            // Only after a linearizable read is a server known to be current.
            EtcdClient server = anyServer();
            send(server, Methods.RANGE, single("a").build());
            send(
                    server,
                    Methods.RANGE,
                    requests.range().toBuilder().setSerializable(true).build());
        } else if (kind < 56) {
            send(Methods.DELETE_RANGE, requests.delete());
        } else if (kind < 86) {
            send(Methods.TXN, requests.txn());
        } else if (kind < 92) {
            send(Methods.LEASE_GRANT, requests.grant());
        } else if (kind < 94) {
            send(
                    Methods.LEASE_REVOKE,
                    LeaseRevokeRequest.newBuilder().setID(requests.lease()).build());
        } else if (kind < 97) {
            send(
                    Methods.LEASE_TIME_TO_LIVE,
                    LeaseTimeToLiveRequest.newBuilder()
                            .setID(requests.lease())
                            .setKeys(random.nextInt(4) > 0)
                            .build());
        } else if (kind < 99) {
            send(
                    Methods.LEASE_KEEP_ALIVE,
                    LeaseKeepAliveRequest.newBuilder().setID(requests.lease()).build());
        } else {
            send(Methods.LEASE_LEASES, LeaseLeasesRequest.getDefaultInstance());
        }
    }

    private void compact(CompactionRequest request) throws InterruptedException {
        if (send(Methods.COMPACT, request) instanceof CompactionResponse) {
            requests.compacted = request.getRevision();
        }
    }

    private EtcdClient anyServer() {
        return balsa.get(random.nextInt(balsa.size()));
    }

    private <Q extends Message, R extends Message> Object send(Method<Q, R> method, Q request)
            throws InterruptedException {
        return send(anyServer(), method, request);
    }

    /** Returns etcd's response or error. */
    private <Q extends Message, R extends Message> Object send(EtcdClient server, Method<Q, R> method, Q request)
            throws InterruptedException {
        sent++;
        var atEtcd = etcd.start(method, request);
        var atBalsa = server.start(method, request);
        Object expected = atEtcd.result();
        compare(request, expected, atBalsa.result());
        if (expected instanceof Message response) {
            requests.revision = Math.max(requests.revision, header(response).getRevision());
        }
        return expected;
    }

    private void compareEvents(long id, List<Event> expected, List<Event> actual) {
        for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
            Object wanted = i < expected.size() ? expected.get(i) : "no event";
            Object got = i < actual.size() ? actual.get(i) : "no event";
            seen.merge("Event", 1, Integer::sum);
            if (!wanted.equals(got)) {
                report("event " + i + " of watch " + id, wanted, got);
                return;
            }
        }
    }

    private void compare(Object request, Object expected, Object actual) {
        seen.merge(
                expected instanceof RpcError error
                        ? error.message()
                        : expected.getClass().getSimpleName(),
                1,
                Integer::sum);
        // Difference: if a Put with ignore_value lacks both its key and its lease, Balsa reports the key and etcd the
        // lease.
        boolean hasTwoFaults = request instanceof PutRequest put
                && put.getIgnoreValue()
                && expected.equals(Errors.LEASE_NOT_FOUND)
                && actual.equals(Errors.KEY_NOT_FOUND);
        if (!hasTwoFaults && !masked(expected).equals(masked(actual))) {
            report(request, masked(expected), masked(actual));
        }
    }

    private void report(Object request, Object expected, Object actual) {
        differences.add("%nrequest %d: %s%n  etcd:  %s%n  Balsa: %s"
                .formatted(sent, text(request), text(expected), text(actual)));
    }

    private static String text(Object value) {
        return value instanceof Message message
                ? message.getClass().getSimpleName() + " "
                        + TextFormat.printer()
                                .emittingSingleLine(true)
                                .printToString(message)
                                .replaceAll("(\\w)\\1{20,}", "$1...")
                : value.toString();
    }

    private static ResponseHeader header(Message response) {
        return (ResponseHeader)
                response.getField(response.getDescriptorForType().findFieldByName("header"));
    }

    /** Removes what also differs between two etcd clusters: their IDs and terms, remaining time, and the order of two lists. */
    private static Object masked(Object result) {
        if (!(result instanceof Message response)) {
            return result;
        }
        Message.Builder masked = response.toBuilder()
                .setField(
                        response.getDescriptorForType().findFieldByName("header"),
                        ResponseHeader.newBuilder()
                                .setRevision(header(response).getRevision())
                                .build());
        if (masked instanceof LeaseTimeToLiveResponse.Builder lease) {
            List<ByteString> keys = lease.getKeysList().stream()
                    .sorted(ByteString.unsignedLexicographicalComparator())
                    .toList();
            lease.setTTL(Long.signum(lease.getTTL())).clearKeys().addAllKeys(keys);
        } else if (masked instanceof LeaseLeasesResponse.Builder list) {
            List<LeaseStatus> lasting = list.getLeasesList().stream()
                    .filter(lease -> RandomRequests.LEASES.contains(lease.getID()))
                    .sorted(Comparator.comparingLong(LeaseStatus::getID))
                    .toList();
            list.clearLeases().addAllLeases(lasting);
        }
        return masked.build();
    }
}
