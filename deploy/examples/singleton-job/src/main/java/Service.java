import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.LeaderElection;
import java.nio.file.Path;
import java.time.Duration;

/** Runs on several machines, of which only the elected leader writes reports. Usage: {@code Service NAME} */
public final class Service {
    public static void main(String[] arguments) throws InterruptedException {
        String name = arguments[0];
        ReportJob job = new ReportJob(name, System.getenv("DATABASE_URL"));
        BalsaClient client = connect();
        LeaderElection election =
                client.lock("reports").ttl(Duration.ofSeconds(10)).value(name).elect(job::run);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            election.close(); // Waits for the job and resigns, so that the next leader need not wait for the TTL.
            client.close();
        }));
        System.out.println(name + " has started");
        Thread.currentThread().join(); // The election runs in the background.
    }

    private static BalsaClient connect() {
        String[] endpoints = System.getenv("BALSA_ENDPOINTS").split(",");
        ClientBuilder builder = BalsaClient.builder().endpoints(endpoints);
        String caFile = System.getenv("BALSA_CACERT");
        if (caFile != null) {
            builder.trust(Path.of(caFile));
        }
        String tokenFile = System.getenv("BALSA_TOKEN_FILE");
        if (tokenFile != null) {
            builder.tokenFile(Path.of(tokenFile));
        }
        return builder.build();
    }
}
