import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.netty.GrpcSslContexts;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Checks jetcd. Arguments: comma-separated URLs, a key prefix, and for TLS and authentication a CA file and a token file. */
final class Check {
    private static final GetOption PREFIX = GetOption.builder().isPrefix(true).build();

    private final String prefix;
    private final Client a;
    private final Client b;
    private final Client c;

    private Check(String[] args) throws Exception {
        String[] urls = args[0].split(",");
        prefix = args[1];
        a = connect(urls[0], args);
        b = connect(urls[1], args);
        c = connect(urls[2], args);
    }

    public static void main(String[] args) {
        try {
            Check check = new Check(args);
            check.keys();
            check.watches();
            check.leases();
            check.locks();
            check.elections();
            if (args.length > 2) {
                check.permissions();
            }
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static Client connect(String url, String[] args) throws Exception {
        ClientBuilder builder = Client.builder().endpoints(url);
        if (args.length > 2) {
            builder.sslContext(GrpcSslContexts.forClient()
                            .trustManager(new File(args[2]))
                            .build())
                    .authority("localhost")
                    .user(bytes("app"))
                    .password(bytes(Files.readString(Path.of(args[3])).strip()));
        }
        return builder.build();
    }

    private void keys() throws Exception {
        ByteSequence key = key("keys/a");
        long revision = a.getKVClient().put(key, bytes("1")).get().getHeader().getRevision();
        b.getKVClient().put(key("keys/b"), bytes("2")).get();
        expect(List.of("1", "2"), values(key("keys/"), PREFIX));
        for (boolean succeeds : List.of(true, false)) {
            var response = b.getKVClient()
                    .txn()
                    .If(new Cmp(key, Cmp.Op.LESS, CmpTarget.modRevision(revision + 1)))
                    .Then(Op.put(key, bytes("3"), PutOption.DEFAULT))
                    .commit();
            expect(succeeds, response.get().isSucceeded());
        }
        expect(List.of("3"), values(key, GetOption.DEFAULT));
        expect(
                List.of("1"),
                values(key, GetOption.builder().withRevision(revision).build()));
        DeleteOption all = DeleteOption.builder().isPrefix(true).build();
        expect(2L, c.getKVClient().delete(key("keys/"), all).get().getDeleted());
        passed("keys");
    }

    private void watches() throws Exception {
        ByteSequence key = key("watched/a");
        long revision =
                a.getKVClient().put(key, bytes("past")).get().getHeader().getRevision();
        var seen = new LinkedBlockingQueue<String>();
        WatchOption option =
                WatchOption.builder().isPrefix(true).withRevision(revision).build();
        Watch.Listener listener = Watch.listener(
                response -> response.getEvents()
                        .forEach(event -> seen.add(
                                event.getEventType() + ":" + event.getKeyValue().getValue())),
                error -> seen.add(error.toString()));
        Watch.Watcher watcher = b.getWatchClient().watch(key("watched/"), option, listener);
        expect("PUT:past", seen.take());
        c.getKVClient().put(key, bytes("live")).get();
        a.getKVClient().delete(key).get();
        expect("PUT:live", seen.take());
        expect("DELETE:", seen.take());
        watcher.close();
        passed("watches");
    }

    private void leases() throws Exception {
        ByteSequence key = key("leased");
        long lease = grant(600);
        b.getKVClient().put(key, bytes("x"), withLease(lease)).get();
        expect(600L, c.getLeaseClient().keepAliveOnce(lease).get().getTTL());
        LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
        expect(
                List.of(key),
                b.getLeaseClient().timeToLive(lease, withKeys).get().getKeys());
        a.getLeaseClient().revoke(lease).get();
        expect(List.of(), values(key, GetOption.DEFAULT));
        b.getKVClient().put(key, bytes("x"), withLease(grant(10))).get();
        awaitCount(key, 0);
        passed("leases");
    }

    private void locks() throws Exception {
        ByteSequence name = key("lock");
        ByteSequence held = a.getLockClient().lock(name, grant(600)).get().getKey();
        var second = b.getLockClient().lock(name, grant(600));
        awaitCount(name, 2);
        expect(false, second.isDone());
        c.getLockClient().unlock(held).get();
        b.getLockClient().unlock(second.get().getKey()).get();
        awaitCount(name, 0);
        passed("locks");
    }

    private void elections() throws Exception {
        ByteSequence name = key("job");
        var first =
                a.getElectionClient().campaign(name, grant(600), bytes("first")).get();
        var second = b.getElectionClient().campaign(name, grant(600), bytes("second"));
        awaitCount(name, 2);
        expect(false, second.isDone());
        expect(bytes("first"), c.getElectionClient().leader(name).get().getKv().getValue());
        a.getElectionClient().resign(first.getLeader()).get();
        b.getElectionClient().proclaim(second.get().getLeader(), bytes("new")).get();
        expect(bytes("new"), c.getElectionClient().leader(name).get().getKv().getValue());
        passed("elections");
    }

    private void permissions() throws Exception {
        CompletableFuture<?> put = a.getKVClient().put(bytes("forbidden"), bytes("x"));
        String outcome = put.handle((response, error) -> String.valueOf(error)).get();
        if (!outcome.contains("permission denied")) {
            throw new AssertionError("expected a denial, got " + outcome);
        }
        passed("permissions");
    }

    private long grant(long seconds) throws Exception {
        return a.getLeaseClient().grant(seconds).get().getID();
    }

    private List<String> values(ByteSequence key, GetOption option) throws Exception {
        return c.getKVClient().get(key, option).get().getKvs().stream()
                .map(entry -> entry.getValue().toString(UTF_8))
                .toList();
    }

    private void awaitCount(ByteSequence keyPrefix, int count) throws Exception {
        while (values(keyPrefix, PREFIX).size() != count) {
            Thread.sleep(200);
        }
    }

    private ByteSequence key(String name) {
        return bytes(prefix + name);
    }

    private static PutOption withLease(long lease) {
        return PutOption.builder().withLeaseId(lease).build();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("expected " + expected + ", got " + actual);
        }
    }

    private static void passed(String name) {
        System.out.println("ok: jetcd: " + name);
    }
}
