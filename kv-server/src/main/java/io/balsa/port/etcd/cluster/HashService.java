package io.balsa.port.etcd.cluster;

import io.balsa.etcd.proto.HashKVResponse;
import io.balsa.etcd.proto.HashResponse;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.node.Consistency;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.Failures;
import io.balsa.port.etcd.support.LargeReads;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * {@code Maintenance.HashKV} and {@code Hash}: a checksum of this server's keys at one revision, for comparing servers. It depends on
 * all values, so it needs the permission to take a backup.
 */
public final class HashService implements Service {
    private static final int PAGE_KEYS = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    private static final KeyRange ALL_KEYS = KeyRange.ofPrefix(new byte[0]);

    private final EtcdNode node;
    private final LargeReads largeReads;

    public HashService(EtcdNode node, LargeReads largeReads) {
        this.node = node;
        this.largeReads = largeReads;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.HASH_KV, (request, call) -> hash(call, request.getRevision(), call::reply));
        handlers.unary(
                Methods.HASH,
                (request, call) -> hash(
                        call,
                        0,
                        hashed -> call.reply(HashResponse.newBuilder()
                                .setHeader(hashed.getHeader())
                                .setHash(hashed.getHash())
                                .build())));
    }

    /** A revision of 0 or less means the current one. */
    private void hash(Call<?> call, long revision, Consumer<HashKVResponse> next) {
        node.require(
                call,
                Role.ClusterPermission.BACKUP,
                () -> node.whenReady(call, () -> {
                    LargeReads.Turn turn = largeReads.turnOf(call);
                    call.onClose(turn::end);
                    turn.await(() -> compute(call, revision, next));
                }));
    }

    private void compute(Call<?> call, long revision, Consumer<HashKVResponse> next) {
        node.read(call, new Query.History(), Consistency.LINEARIZABLE, history -> {
            long compacted = ((QueryResult.History) history).status().compactedRevision();
            HashKVResponse.Builder response = HashKVResponse.newBuilder()
                    .setHeader(node.header(history.revision()))
                    .setCompactRevision(compacted == 0 ? -1 : compacted);
            CRC32C sum = new CRC32C();
            scan(
                    call,
                    revision > 0 ? revision : history.revision(),
                    null,
                    sum,
                    () -> next.accept(response.setHash((int) sum.getValue()).build()));
        });
    }

    private void scan(Call<?> call, long revision, byte @Nullable [] after, CRC32C sum, Runnable done) {
        if (!call.isOpen()) {
            return;
        }
        Query query =
                new Query.At(revision, new Query.Page(ALL_KEYS, after, PAGE_KEYS, PAGE_BYTES, false, false, null, 0));
        node.readAsServer(call, query, Consistency.STALE, result -> {
            if (result instanceof QueryResult.NoHistory missing) {
                throw new RpcException(Failures.error(missing));
            }
            QueryResult.Page page = (QueryResult.Page) ((QueryResult.At) result).result();
            page.items().forEach(item -> add(item, sum));
            if (page.last() == null) {
                done.run();
            } else {
                scan(call, revision, page.last(), sum, done);
            }
        });
    }

    private static void add(KeyValue item, CRC32C sum) {
        sum.update(ByteBuffer.allocate(2 * Integer.BYTES + 4 * Long.BYTES)
                .putInt(item.key().length())
                .putInt(item.value().remaining())
                .putLong(item.createRevision())
                .putLong(item.modRevision())
                .putLong(item.version())
                .putLong(item.lease())
                .flip());
        sum.update(item.key().sharedBytes());
        sum.update(item.value().duplicate());
    }
}
