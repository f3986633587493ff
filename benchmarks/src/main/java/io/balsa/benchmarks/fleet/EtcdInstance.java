package io.balsa.benchmarks.fleet;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.balsa.benchmarks.grpc.GrpcConnection;
import io.balsa.etcd.proto.CampaignRequest;
import io.balsa.etcd.proto.CampaignResponse;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseGrantResponse;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseKeepAliveResponse;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.PutResponse;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An instance with one connection to one etcd server. As with a session of the Go client, its key and its candidacy share
 * a lease, which is renewed after a third of the TTL and considered lost after all of it. Confined to its event loop.
 */
final class EtcdInstance extends Instance {
    private static final long RENEWAL_MILLIS = TTL.toMillis() / 3;
    private static final long RETRY_MILLIS_MAX = 1_000;

    private final EventLoop loop;
    private final List<InetSocketAddress> servers;
    private int server;
    private @Nullable GrpcConnection connection;
    private @Nullable Future<?> expiry;
    private long lease;
    private boolean hasKey;

    EtcdInstance(int number, int elections, EventLoop loop, List<InetSocketAddress> servers) {
        super(number, elections);
        this.loop = loop;
        this.servers = servers;
        this.server = ThreadLocalRandom.current().nextInt(servers.size());
    }

    @Override
    void start() {
        server = (server + 1) % servers.size();
        GrpcConnection opened = new GrpcConnection(loop, servers.get(server));
        connection = opened;
        opened.whenReady(() -> resume(opened), () -> reconnect(opened));
    }

    /** Starts over on the next server after any failure, and keeps the lease. */
    private void reconnect(GrpcConnection failed) {
        if (failed.equals(connection)) {
            connection = null;
            watches = false;
            failed.close();
            var _ = loop.schedule(
                    this::start, ThreadLocalRandom.current().nextLong(RETRY_MILLIS_MAX), TimeUnit.MILLISECONDS);
        }
    }

    private <T> void call(GrpcConnection on, String method, MessageLite request, Parser<T> parser, Consumer<T> then) {
        on.unary(method, request, parser, then, failure -> reconnect(on));
    }

    private void resume(GrpcConnection on) {
        WatchCreateRequest.Builder prefix = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(CONFIG))
                .setRangeEnd(ByteString.copyFromUtf8(CONFIG.replace('/', '0')));
        on.stream(
                "Watch/Watch",
                WatchRequest.newBuilder().setCreateRequest(prefix).build(),
                WatchResponse.parser(),
                response -> {
                    watches = true;
                    response.getEventsList()
                            .forEach(event ->
                                    onWatchData(event.getKv().getValue().toStringUtf8()));
                },
                failure -> reconnect(on));
        if (lease != 0) {
            join(on);
            return;
        }
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
        long sentAt = System.nanoTime();
        call(on, "Lease/LeaseGrant", grant, LeaseGrantResponse.parser(), granted -> {
            lease = granted.getID();
            renewed(sentAt);
            join(on);
        });
    }

    private void join(GrpcConnection on) {
        new Renewals(on).open();
        if (!hasKey) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(REGISTRY + number))
                    .setValue(ByteString.copyFromUtf8("address"))
                    .setLease(lease)
                    .build();
            long sentAt = System.nanoTime();
            call(on, "KV/Put", put, PutResponse.parser(), written -> {
                hasKey = true;
                registeredAtNanos = sentAt;
                campaigningAtNanos = sentAt;
            });
        }
        if (!leads) {
            CampaignRequest campaign = CampaignRequest.newBuilder()
                    .setName(ByteString.copyFromUtf8(election))
                    .setLease(lease)
                    .build();
            call(on, "/v3electionpb.Election/Campaign", campaign, CampaignResponse.parser(), won -> leads = true);
        }
    }

    private void renewed(long sentAtNanos) {
        registeredAtNanos = hasKey ? sentAtNanos : NEVER;
        campaigningAtNanos = registeredAtNanos;
        if (expiry != null) {
            expiry.cancel(false);
        }
        expiry = loop.schedule(this::lose, TTL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void lose() {
        if (lease == 0) {
            return;
        }
        lostLeases.addAndGet(hasKey ? 1 : 0);
        loseCandidacy();
        registeredAtNanos = NEVER;
        hasKey = false;
        lease = 0;
        if (connection != null) {
            reconnect(connection);
        }
    }

    /** The stream of renewals on one connection. */
    private final class Renewals {
        private final GrpcConnection on;
        private final LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        private int stream;
        private long sentAtNanos = System.nanoTime();

        Renewals(GrpcConnection on) {
            this.on = on;
        }

        void open() {
            stream = on.open(
                    "Lease/LeaseKeepAlive",
                    request,
                    LeaseKeepAliveResponse.parser(),
                    this::received,
                    failure -> reconnect(on));
        }

        private void received(LeaseKeepAliveResponse response) {
            if (response.getTTL() <= 0) {
                lose();
                return;
            }
            renewed(sentAtNanos);
            var _ = loop.schedule(this::renew, RENEWAL_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void renew() {
            if (on.equals(connection)) {
                sentAtNanos = System.nanoTime();
                on.send(stream, request);
            }
        }
    }
}
