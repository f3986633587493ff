import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.embedded.BalsaNode;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Checks that a node with TLS, a wildcard address and no authentication serves its own client, and no other at that address.
 * Arguments: an address that is not on loopback, and a directory whose {@code certs} name it.
 */
final class OwnClient {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private OwnClient() {}

    public static void main(String[] args) {
        Path directory = Path.of(args[1]);
        Path certs = directory.resolve("certs");
        try (BalsaNode node = BalsaNode.builder()
                        .id("n1")
                        .dataDir(directory.resolve("data"))
                        .http("0.0.0.0:8081")
                        .setting("advertise-http", "https://" + args[0] + ":8081")
                        .tls(certs.resolve("n1.pem"), certs.resolve("n1-key.pem"), certs.resolve("ca.pem"))
                        .client(client -> client.deadline(DEADLINE))
                        .start();
                BalsaClient stranger = BalsaClient.builder()
                        .endpoints(node.url())
                        .deadline(DEADLINE)
                        .trust(certs.resolve("ca.pem"))
                        .build()) {
            node.ready().join();
            node.client().put("secret", "1");
            try {
                throw new AssertionError("another client has read " + stranger.get("secret"));
            } catch (BalsaException rejection) {
                if (!rejection.code().equals("protected_mode")) {
                    throw rejection;
                }
            }
        }
        System.out.println("protected mode serves only the node's own client at its advertised address");
    }
}
