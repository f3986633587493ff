import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Change;
import io.balsa.client.ClientBuilder;
import io.balsa.client.Held;
import io.balsa.client.Watched;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Increments a counter, watches it and holds a lock, with the client's default settings. Prints {@code wrote VALUE
 * MILLIS} for each write, {@code saw VALUE} for each event, and {@code violation} for anything that must not happen.
 */
final class Client {
    private static final String KEY = "count";
    private static final Path CA = Path.of("/tls/ca.crt");
    private static final Path TOKEN = Path.of("/operator/token");
    private static final long PAUSE_MILLIS = 200;

    public static void main(String[] arguments) throws InterruptedException {
        BalsaClient client = connect();
        Held lock = client.lock("client").acquire(Duration.ofMinutes(1));
        lock.lost().thenAccept(reason -> violation("the lock was lost: " + reason));

        Sequence seen = new Sequence("the watch");
        client.watch(Watched.prefix(KEY), changes -> {
            for (Change change : changes.changes()) {
                System.out.println("saw " + seen.next(change.now().orElseThrow().version()));
            }
        });

        Sequence written = new Sequence("the counter");
        while (true) {
            long start = System.nanoTime();
            try {
                long value = written.next(client.counter(KEY).add(1));
                System.out.println("wrote " + value + " " + (System.nanoTime() - start) / 1_000_000);
            } catch (BalsaException failure) {
                violation("a write failed: " + failure);
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private static BalsaClient connect() {
        ClientBuilder builder = BalsaClient.builder();
        if (Files.exists(TOKEN)) {
            builder.tokenFile(TOKEN);
        }
        return Files.exists(CA)
                ? builder.endpoints("https://balsa.default.svc:8081").trust(CA).build()
                : builder.endpoints("http://balsa.default.svc:8081").build();
    }

    private static void violation(String what) {
        System.out.println("violation: " + what);
    }

    /** Checks that values count up from 1, without gaps or repetitions. */
    private static final class Sequence {
        private final String name;
        private long last;

        Sequence(String name) {
            this.name = name;
        }

        synchronized long next(long value) {
            if (value != last + 1) {
                violation(name + " went from " + last + " to " + value);
            }
            last = value;
            return value;
        }
    }
}
