package io.balsa.benchmarks.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.Preload;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.PutResponse;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Drives etcd, or Balsa's etcd port, through one connection to one server. */
public final class LightEtcdDriver implements Driver {
    private static final int PREPARING_CLIENTS = 64;
    private static final long PREPARE_SECONDS_MAX = 600;

    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final GrpcConnection connection;
    private final Values values;
    private volatile @Nullable KubernetesLoad kubernetes;

    public LightEtcdDriver(InetSocketAddress server, Values values) throws IOException {
        this.connection = new GrpcConnection(thread.next(), server);
        this.values = values;
        try {
            connection.awaitReady();
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    @Override
    public boolean supports(Kind kind) {
        return true;
    }

    /** Updates each object once, which creates it or reveals its revision, and then starts the watch. */
    @Override
    public void prepare(Load load) throws IOException, InterruptedException {
        if (load.workload().kinds().stream().noneMatch(Kind::isKubernetes)) {
            return;
        }
        KubernetesLoad objects = new KubernetesLoad(connection, Math.toIntExact(load.keys()));
        kubernetes = objects;
        Preload.run(this, Kind.UPDATE, PREPARING_CLIENTS, load.keys(), PREPARE_SECONDS_MAX);
        CompletableFuture<Void> watching = new CompletableFuture<>();
        connection.execute(() -> objects.watch(watching));
        try {
            watching.get(load.operationTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            throw new IOException("the watch was not created: " + failure, failure);
        }
    }

    @Override
    public void start(int client, Kind kind, long key, Completion completion) {
        connection.execute(() -> {
            switch (kind) {
                case PUT -> put(key, completion);
                case GET -> get(key, completion);
                case UPDATE -> kubernetes().update(Math.toIntExact(key), completion);
                case LIST -> kubernetes().list(completion);
            }
        });
    }

    private void put(long key, Completion completion) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(key(key))
                .setValue(UnsafeByteOperations.unsafeWrap(values.next()))
                .build();
        connection.unary("KV/Put", request, PutResponse.parser(), response -> completion.done(), completion::failed);
    }

    private void get(long key, Completion completion) {
        RangeRequest request = RangeRequest.newBuilder().setKey(key(key)).build();
        connection.unary(
                "KV/Range", request, RangeResponse.parser(), response -> completion.done(), completion::failed);
    }

    private static ByteString key(long key) {
        return ByteString.copyFromUtf8(Keys.text(key));
    }

    private KubernetesLoad kubernetes() {
        return Objects.requireNonNull(kubernetes, "the load was not prepared");
    }

    @Override
    public void close() {
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
