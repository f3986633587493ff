package io.balsa.testkit.compatibility;

import io.balsa.process.Ports;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Writes transactions, leases, locks, users, roles, tokens, history, write sessions and step-downs, and collects the requests that verify them later. */
public final class CoordinationData {
    /** Lease time passes only while a server leads, so a recording does not age. */
    private static final String TTL = "60m";

    /** The etcd request body that creates the user with a password, and that logs in. */
    public static final String LOGIN = "{\"name\":\"system:etcd\",\"password\":\"secret\"}";

    private final int etcdPort;
    private final List<Exchange> reads = new ArrayList<>();
    private final List<Exchange> writes = new ArrayList<>();
    private final List<Exchange> retries = new ArrayList<>();
    private String operatorToken = "";

    public CoordinationData() throws IOException {
        this.etcdPort = Ports.free();
    }

    /** Returns the options, extended by what {@link #writeEtcdLease} needs. */
    public String[] withEtcdPort(String... options) {
        return Stream.concat(Stream.of(options), Stream.of("--etcd-port=" + etcdPort))
                .toArray(String[]::new);
    }

    /** Writes the key {@code etcd} with a lease of the etcd port, which also turns history on. */
    public void writeEtcdLease() throws IOException, InterruptedException {
        URI port = URI.create("http://127.0.0.1:" + etcdPort);
        Exchange.of("POST /v3/lease/grant", "{\"TTL\":3600,\"ID\":4711}").succeedAt(port);
        Exchange.of("POST /v3/kv/put", "{\"key\":\"ZXRjZA==\",\"value\":\"eA==\",\"lease\":4711}")
                .succeedAt(port);
        reads.add(Exchange.of("GET /v1/kv/etcd", ""));
    }

    /** Creates the user of {@link #LOGIN} through the etcd port. */
    public void writePassword() throws IOException, InterruptedException {
        Exchange.of("POST /v3/auth/user/add", LOGIN).succeedAt(URI.create("http://127.0.0.1:" + etcdPort));
        reads.add(Exchange.of("GET /v1/users/system:etcd/tokens", ""));
    }

    /** Writes one object of each kind, named after {@code name}. */
    public void write(ServerProcess server, String name) throws IOException, InterruptedException {
        transaction(server, name);
        lease(server, name);
        lock(server, name);
        user(server, name);
        backupUser(server, name + "-backup");
        history(server, name);
        longKeyWithLargeValues(server, name);
        String role = "/v1/roles/" + name + "-exact";
        Exchange.of("PUT " + role, "{\"grants\":[{\"key\":\"one\",\"rights\":[\"read\"]}]}")
                .succeedAt(server);
        reads.add(Exchange.of("GET " + role, ""));
        String revision = Exchange.of("GET /v1/history", "").succeedAt(server).field("revision");
        Exchange.of("POST /v1/history/advance", "{\"revision\":" + (Long.parseLong(revision) + 1_000) + "}")
                .succeedAt(server);
        writeSessions(server, name);
        stepDown(server, name + "-moved");
        lockTransaction(server, name + "-shared");
        combinedRenewal(server);
    }

    /** Renews two leases with one log entry. Command version 11 must be active. */
    private void combinedRenewal(ServerProcess server) throws IOException, InterruptedException {
        List<String> renewals = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            String lease = grant(server);
            renewals.add("{\"op\":\"keepalive\",\"lease\":" + lease + "}");
            reads.add(Exchange.of("GET /v1/leases/" + lease, ""));
        }
        String batch = "{\"operations\":[" + String.join(",", renewals) + "]}";
        Exchange.of("POST /v1/batch", batch).succeedAt(server);
    }

    /** Tests a lock, counts keys, appends with a TTL and releases the lock, in one transaction of command version 11. */
    private void lockTransaction(ServerProcess server, String name) throws IOException, InterruptedException {
        String fence = Exchange.of("POST /v1/locks/" + name, "{\"ttl\":\"" + TTL + "\"}")
                .succeedAt(server)
                .field("fence");
        String body = """
                {"if":[{"lock":"%1$s","fence":%2$s},{"prefix":"%1$s/","count":1,"compare":"<"}],\
                "then":[{"append":{"prefix":"%1$s/","value":"x","ttl":"%3$s"}},\
                {"unlock":{"lock":"%1$s","fence":%2$s}}]}""".formatted(name, fence, TTL);
        Exchange transaction = Exchange.of("POST /v1/txn", body, "Idempotency-Key: txn-" + name);
        transaction.succeedAt(server);
        retry(transaction);
        reads.add(Exchange.of("GET /v1/kv?prefix=" + name + "/", ""));
        reads.add(Exchange.of("GET /v1/locks/" + name, ""));
    }

    private static String grant(ServerProcess server) throws IOException, InterruptedException {
        return Exchange.of("POST /v1/leases", "{\"ttl\":\"" + TTL + "\"}")
                .succeedAt(server)
                .field("lease");
    }

    /** Leaves a lock with an earlier holder in its history, a holder that was asked to step down, and a waiter. */
    private void stepDown(ServerProcess server, String name) throws IOException, InterruptedException {
        String lock = "/v1/locks/" + name;
        List<String> fences = new ArrayList<>();
        for (String value : List.of("first", "second", "third")) {
            String body = "{\"ttl\":\"" + TTL + "\",\"value\":\"" + value + "\"}";
            Exchange queued = Exchange.of("POST " + lock + "?queue", body).succeedAt(server);
            fences.add(queued.field(fences.isEmpty() ? "fence" : "lease"));
        }
        Exchange.of(
                        "DELETE " + lock + "?fence=" + fences.get(0),
                        "",
                        "Idempotency-Key: reason/" + fences.get(0) + "/failed/crashed")
                .succeedAt(server);
        Exchange.of("POST /v1/step-down?name=" + name + "&fence=" + fences.get(1), "")
                .succeedAt(server);
        reads.add(Exchange.of("GET /v1/lock-history?name=" + name, ""));
        writes.add(Exchange.of("POST /v1/leases/" + fences.get(1) + "/keepalive", ""));
    }

    /** Leaves two sessions, with a small and a large outcome. The first write of each has been superseded. */
    private void writeSessions(ServerProcess server, String name) throws IOException, InterruptedException {
        Exchange.of("PUT /v1/kv/" + name + "/large", "v".repeat(2_048)).succeedAt(server);
        List<String> bodies = List.of(
                "{\"then\":[{\"incr\":{\"key\":\"%s/once\",\"by\":1}}]}".formatted(name),
                "{\"then\":[{\"incr\":{\"key\":\"%1$s/once\",\"by\":1}},{\"get\":{\"key\":\"%1$s/large\"}}]}"
                        .formatted(name));
        for (String body : bodies) {
            for (int sequence = 1; sequence <= 2; sequence++) {
                String id = "%032x%016x%016x".formatted(body.hashCode(), sequence, 1);
                Exchange write = Exchange.of("POST /v1/txn?writeId=" + id, body);
                write.succeedAt(server);
                retry(write);
            }
        }
    }

    /** Writes two versions, which have times and values that history stores only once. */
    private void longKeyWithLargeValues(ServerProcess server, String name) throws IOException, InterruptedException {
        String key = name + "/long/" + "k".repeat(600);
        String revision = Exchange.of("PUT /v1/kv/" + key, "a".repeat(1_024))
                .succeedAt(server)
                .field("modRevision");
        Exchange.of("PUT /v1/kv/" + key, "b".repeat(1_024)).succeedAt(server);
        reads.add(Exchange.of("GET /v1/versions/" + key, ""));
        reads.add(Exchange.of("GET /v1/history/revision?revision=" + revision, ""));
        writes.add(Exchange.of("DELETE /v1/kv/" + key, ""));
    }

    private void history(ServerProcess server, String name) throws IOException, InterruptedException {
        String key = name + "/past/key";
        Exchange.of("PUT /v1/history", "{\"enabled\":true,\"maxAge\":\"7d\"}").succeedAt(server);
        String revision =
                Exchange.of("PUT /v1/kv/" + key, "first").succeedAt(server).field("modRevision");
        Exchange.of("PUT /v1/kv/" + key, "second").succeedAt(server);
        String deleteRange = """
                {"if":[{"prefix":"%1$s/past/","version":1,"compare":">"}],"then":[{"delete":{"prefix":"%1$s/past/"}}]}""".formatted(name);
        Exchange.of("POST /v1/txn", deleteRange).succeedAt(server);
        reads.add(Exchange.of("GET /v1/kv/" + key + "?revision=" + revision, ""));
        reads.add(Exchange.of("GET /v1/versions/" + key, ""));
    }

    private void transaction(ServerProcess server, String name) throws IOException, InterruptedException {
        String body = """
                {"if":[{"key":"%1$s/txn","exists":false}],\
                "then":[{"put":{"key":"%1$s/txn","value":"x"}},{"incr":{"key":"%1$s/counter","by":7}}]}""".formatted(name);
        Exchange transaction = Exchange.of("POST /v1/txn", body, "Idempotency-Key: txn-" + name);
        transaction.succeedAt(server);
        Exchange.of("POST /v1/kv/" + name + "/queue/", "job").succeedAt(server);
        retry(transaction);
    }

    private void lease(ServerProcess server, String name) throws IOException, InterruptedException {
        String lease = grant(server);
        Exchange.of("PUT /v1/kv/" + name + "/leased?lease=" + lease, "x").succeedAt(server);
        Exchange.of("PUT /v1/kv/" + name + "/expiring?ttl=" + TTL, "x").succeedAt(server);
        Exchange keepAlive = Exchange.of("POST /v1/leases/" + lease + "/keepalive", "");
        keepAlive.succeedAt(server);
        reads.add(Exchange.of("GET /v1/leases/" + lease, ""));
        writes.add(keepAlive);
        writes.add(Exchange.of("DELETE /v1/leases/" + lease, ""));
        writes.add(Exchange.of("GET /v1/kv/" + name + "/leased", ""));
    }

    private void lock(ServerProcess server, String name) throws IOException, InterruptedException {
        String lock = "/v1/locks/" + name;
        for (String value : List.of("holder", "first waiter", "second waiter")) {
            Exchange.of("POST " + lock + "?queue", "{\"ttl\":\"" + TTL + "\",\"value\":\"" + value + "\"}")
                    .succeedAt(server);
        }
        Exchange queue = Exchange.of("GET " + lock + "?queue", "");
        String fence = queue.succeedAt(server).field("fence");
        Exchange fenced = Exchange.of("PUT /v1/kv/" + name + "/fenced", "x", "If-Fence: " + name + "=" + fence);
        fenced.succeedAt(server);
        reads.add(queue);
        writes.addAll(List.of(fenced, Exchange.of("DELETE " + lock + "?fence=" + fence, ""), queue, fenced));
    }

    private void user(ServerProcess server, String name) throws IOException, InterruptedException {
        String role = """
                {"grants":[{"prefix":"%s/","rights":["read","write","watch","lock"]}],"cluster":"view"}""".formatted(name);
        Exchange.of("PUT /v1/roles/" + name, role).succeedAt(server);
        Exchange.of("PUT /v1/users/" + name, "{\"roles\":[\"" + name + "\"]}").succeedAt(server);
        Exchange create = Exchange.of("POST /v1/users/" + name + "/tokens", "");
        String token = create.succeedAt(server).field("token");
        Exchange revoked = create.succeedAt(server);
        Exchange.of("DELETE /v1/tokens/" + revoked.field("id"), "").succeedAt(server);
        Exchange permitted = Exchange.of("GET /v1/kv/" + name + "/counter", "");
        reads.add(Exchange.of("GET /v1/roles/" + name, ""));
        reads.add(Exchange.of("GET /v1/users/" + name, ""));
        reads.add(permitted.withToken(token));
        reads.add(permitted.withToken(revoked.field("token")));
        reads.add(Exchange.of("GET /v1/kv/forbidden", "").withToken(token));
    }

    /** The token has no expiry, because a recording must stay valid. */
    private void backupUser(ServerProcess server, String name) throws IOException, InterruptedException {
        Exchange.of("PUT /v1/roles/" + name, "{\"grants\":[],\"cluster\":\"backup\"}")
                .succeedAt(server);
        Exchange.of("PUT /v1/users/" + name, "{\"roles\":[\"" + name + "\"]}").succeedAt(server);
        String token = Exchange.of("POST /v1/users/" + name + "/tokens", "{\"label\":\"nightly\"}")
                .succeedAt(server)
                .field("token");
        reads.add(Exchange.of("GET /v1/users/" + name + "/tokens", ""));
        reads.add(Exchange.of("GET /v1/access", "").withToken(token));
    }

    /** Enables authentication; call it after the last {@link #write}. */
    public void enableAuthentication(ServerProcess server) throws IOException, InterruptedException {
        operatorToken = Exchange.of("PUT /v1/access", "{\"enabled\":true}")
                .succeedAt(server)
                .field("token");
        Exchange authenticated = Exchange.of("PUT /v1/kv/authenticated", "x", "Idempotency-Key: authenticated")
                .withToken(operatorToken);
        authenticated.succeedAt(server);
        reads.add(authenticated);
    }

    /** Replaces the user {@code operator} with {@code root} while authentication is on. */
    public void replaceOperator(ServerProcess server) throws IOException, InterruptedException {
        URI port = URI.create("http://127.0.0.1:" + etcdPort);
        Exchange.of("POST /v3/auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}")
                .withToken(operatorToken)
                .succeedAt(port);
        Exchange.of("POST /v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}")
                .withToken(operatorToken)
                .succeedAt(port);
        operatorToken = Exchange.of("POST /v1/users/root/tokens", "")
                .withToken(operatorToken)
                .succeedAt(server)
                .field("token");
        String tokens = Exchange.of("GET /v1/users/operator/tokens", "")
                .withToken(operatorToken)
                .succeedAt(server)
                .responseBody();
        Exchange.of("DELETE /v1/tokens/" + tokens.replaceFirst("(?s).*\"id\":\"([^\"]+).*", "$1"), "")
                .withToken(operatorToken)
                .succeedAt(server);
        Exchange.of("POST /v3/auth/user/delete", "{\"name\":\"operator\"}")
                .withToken(operatorToken)
                .succeedAt(port);
        reads.add(Exchange.of("GET /v1/users/operator", ""));
    }

    /** Adds a check that retrying an unauthenticated write with its idempotency key or write ID does not apply it again. */
    public void retry(Exchange write) {
        retries.add(write);
    }

    public String operatorToken() {
        return operatorToken;
    }

    /** Returns the given requests, followed by the checks that change nothing. */
    public List<Exchange> readsAfter(List<Exchange> first) {
        return asOperator(Stream.concat(first.stream(), reads.stream()));
    }

    /** Returns the checks that change the data, such as passing a lock to its first waiter. */
    public List<Exchange> writes() {
        List<Exchange> all = new ArrayList<>(asOperator(writes.stream()));
        // A retry must come from the same user as the first attempt, and those had none.
        all.add(Exchange.of("PUT /v1/access", "{\"enabled\":false}").withToken(operatorToken));
        all.addAll(retries);
        return all;
    }

    private List<Exchange> asOperator(Stream<Exchange> requests) {
        return requests.map(request -> request.withToken(operatorToken)).toList();
    }
}
