package io.balsa.benchmarks.driver;

import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.MongoServers;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.bson.Document;

/**
 * Drives MongoDB through its official driver, which learns the primary from the members. Calls block, so each one
 * occupies a thread and a connection.
 */
final class MongoDriver implements Driver, Reader {
    private final MongoClient client;
    private final MongoCollection<Document> collection;
    private final int timeoutMillis;
    private final Values values;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "load-mongodb");
        thread.setDaemon(true);
        return thread;
    });

    MongoDriver(List<Address> members, int timeoutMillis, Values values) {
        this.client = MongoServers.connect(members, timeoutMillis);
        // With a weaker read concern, a deposed primary could return stale values.
        this.collection = MongoServers.collection(client).withReadConcern(ReadConcern.LINEARIZABLE);
        this.timeoutMillis = timeoutMillis;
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
                MongoServers.put(collection, Keys.text(key), value);
            } catch (MongoException e) {
                // The message contains times and addresses, so it is unsuitable for grouping failures.
                completion.failed(e.getClass().getSimpleName() + " " + e.getCode());
                return;
            }
            completion.done();
        });
    }

    @Override
    public CompletableFuture<String> read(long key) {
        return CompletableFuture.supplyAsync(() -> MongoServers.get(collection, Keys.text(key)), threads);
    }

    /** Waits for running calls before closing the client, because they would treat a closed client as a usage error. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            threads.awaitTermination(2L * timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        client.close();
    }
}
