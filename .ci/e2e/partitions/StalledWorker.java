import io.balsa.client.BalsaClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Runs the example's worker with records that ignore interrupts, and end only once the file {@code finish} exists. */
public final class StalledWorker {
    public static void main(String[] arguments) throws InterruptedException {
        CompletableFuture<Void> finish = new CompletableFuture<>();
        BalsaClient client = BalsaClient.connect(System.getenv("BALSA_ENDPOINTS").split(","));
        Worker.start(client, arguments[0], (partition, _) -> {
            if (finish.isDone()) {
                Thread.sleep(200);
            } else {
                System.out.println("stalled in partition " + partition);
                finish.join();
            }
        });
        while (!Files.exists(Path.of("finish"))) {
            Thread.sleep(100);
        }
        finish.complete(null);
        Thread.currentThread().join();
    }
}
