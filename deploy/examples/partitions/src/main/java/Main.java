import io.balsa.client.BalsaClient;

/** Runs a worker whose records take 200 ms each, and prints each change of owner. Usage: {@code Main NAME} */
public final class Main {
    public static void main(String[] arguments) throws InterruptedException {
        String endpoints = System.getenv().getOrDefault("BALSA_ENDPOINTS", "http://127.0.0.1:8081");
        BalsaClient client = BalsaClient.connect(endpoints.split(","));
        Worker worker = new Worker(client, arguments[0], (partition, offset) -> Thread.sleep(200));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            worker.close();
            client.close();
        }));
        client.watchLocks("partitions/", changed -> changed.forEach((lock, owner) ->
                System.out.println(lock + owner.map(holder -> " belongs to " + holder.value()).orElse(" is free"))));
        Thread.currentThread().join(); // The worker runs in the background.
    }
}
