package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Drives one Redis server through Lettuce. All clients pipeline their commands on one shared connection. */
final class LettuceDriver implements Driver, Reader {
    private final RedisClient client;
    private final StatefulRedisConnection<byte[], byte[]> connection;
    private final Values values;

    LettuceDriver(Address server, Values values) {
        this.client = RedisClient.create(RedisURI.create("redis://" + server.clientHostAndPort()));
        this.connection = client.connect(ByteArrayCodec.INSTANCE);
        this.values = values;
    }

    @Override
    public boolean supports(Kind kind) {
        return kind == Kind.PUT || kind == Kind.GET;
    }

    @Override
    public void start(int clientNumber, Kind kind, long key, Completion completion) {
        CompletionStage<?> answer = kind == Kind.PUT
                ? connection.async().set(bytes(key), values.next())
                : connection.async().get(bytes(key));
        Outcomes.report(answer, completion);
    }

    @Override
    public CompletableFuture<String> read(long key) {
        return connection
                .async()
                .get(bytes(key))
                .thenApply(value -> value == null ? "" : new String(value, StandardCharsets.US_ASCII))
                .toCompletableFuture();
    }

    private static byte[] bytes(long key) {
        return Keys.text(key).getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
