package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.KafkaServers;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/**
 * Drives Kafka's controllers through its {@link Admin} client. That client allows only one request in flight per
 * server, so each simulated client has its own.
 */
final class KafkaDriver implements Driver, Reader {
    private final List<Admin> clients;
    private final Values values;

    KafkaDriver(List<Address> controllers, int timeoutMillis, int clients, Values values) {
        this.clients = IntStream.range(0, clients)
                .mapToObj(client -> KafkaServers.connect(controllers, timeoutMillis))
                .toList();
        this.values = values;
    }

    @Override
    public boolean supports(Kind kind) {
        return kind == Kind.PUT;
    }

    @Override
    public void start(int client, Kind kind, long key, Completion completion) {
        String value = new String(values.next(), StandardCharsets.US_ASCII);
        Outcomes.report(
                KafkaServers.put(clients.get(client), Keys.text(key), value).toCompletionStage(), completion);
    }

    @Override
    public CompletableFuture<String> read(long key) {
        Admin client = clients.get((int) (key % clients.size()));
        return KafkaServers.get(client, Keys.text(key)).toCompletionStage().toCompletableFuture();
    }

    @Override
    public void close() {
        clients.forEach(Admin::close);
    }
}
