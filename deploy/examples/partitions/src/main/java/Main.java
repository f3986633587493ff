import io.balsa.client.BalsaClient;
import io.balsa.client.LockOwner;

/** Runs a worker whose records take 200 ms each, and prints each change of owner. Usage: {@code Main NAME} */
public final class Main {
    public static void main(String[] arguments) throws InterruptedException {
        String endpoints = System.getenv().getOrDefault("BALSA_ENDPOINTS", "http://127.0.0.1:8081");
        BalsaClient client = BalsaClient.connect(endpoints.split(","));
        Worker.start(client, arguments[0], (partition, offset) -> Thread.sleep(200));
        client.partitions("orders", 6).watchOwners(changed -> changed.forEach((partition, owner) ->
                System.out.println("partition " + partition + ": " + owner.map(LockOwner::value).orElse("no owner"))));
        Thread.currentThread().join(); // The worker runs in the background.
    }
}
