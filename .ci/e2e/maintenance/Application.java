import io.balsa.embedded.BalsaNode;
import java.nio.file.Path;
import java.time.Duration;

/** Embeds the node n2. The arguments are its peers and its audit log. */
public final class Application {
    private Application() {}

    public static void main(String[] args) {
        BalsaNode node = BalsaNode.builder()
                .id("n2")
                .dataDir(Path.of("n2"))
                .peers(args[0])
                .http("127.0.0.1:8082")
                .raft("127.0.0.1:9082")
                .electionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(3))
                .setting("audit-log", args[1])
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
    }
}
