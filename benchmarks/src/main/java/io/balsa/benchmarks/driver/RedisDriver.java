package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.cluster.RedisServers;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Drives Redis through Jedis, which learns the current primary from the sentinels. Calls block, so each one occupies a
 * thread and a connection.
 */
final class RedisDriver implements Driver, Reader {
    private final RedisSentinelClient client;
    private final Values values;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "load-redis");
        thread.setDaemon(true);
        return thread;
    });

    /** Creates a client with a pool of up to {@code connections} connections. */
    RedisDriver(Set<HostAndPort> sentinels, int timeoutMillis, int connections, Values values) {
        JedisClientConfig config =
                DefaultJedisClientConfig.builder().timeoutMillis(timeoutMillis).build();
        ConnectionPoolConfig pool = new ConnectionPoolConfig();
        pool.setMaxTotal(connections);
        pool.setMaxIdle(connections);
        this.client = RedisSentinelClient.builder()
                .masterName(RedisServers.PRIMARY)
                .sentinels(sentinels)
                .sentinelClientConfig(config)
                .clientConfig(config)
                .poolConfig(pool)
                .build();
        this.values = values;
    }

    @Override
    public boolean supports(Kind kind) {
        return kind == Kind.PUT;
    }

    @Override
    public void start(int clientNumber, Kind kind, long key, Completion completion) {
        String value = new String(values.next(), StandardCharsets.US_ASCII);
        threads.execute(() -> {
            try {
                client.set(Keys.text(key), value);
            } catch (JedisException e) {
                completion.failed(Outcomes.reason(e));
                return;
            }
            completion.done();
        });
    }

    @Override
    public CompletableFuture<String> read(long key) {
        return CompletableFuture.supplyAsync(() -> Objects.requireNonNullElse(client.get(Keys.text(key)), ""), threads);
    }

    @Override
    public void close() {
        threads.shutdown();
        client.close();
    }
}
