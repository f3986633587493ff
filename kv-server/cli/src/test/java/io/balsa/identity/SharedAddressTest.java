package io.balsa.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A load balancer has the servers of two clusters in its pool. */
final class SharedAddressTest {
    @RegisterExtension
    private final Servers servers = new Servers();

    private final AtomicInteger requests = new AtomicInteger();
    private volatile List<LocalNode> pool;
    private LocalNode home;
    private LocalNode other;
    private HttpProxy balancer;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        home = servers.create(directory.resolve("home"), "n1");
        other = servers.create(directory.resolve("other"), "n1");
        Servers.start(home);
        Servers.start(other);
        home.awaitReady();
        other.awaitReady();
        pool = List.of(home, home, home, other);
        balancer = new HttpProxy((request, client) -> {
            List<LocalNode> current = pool;
            client.forward(current.get(requests.getAndIncrement() % current.size()).httpPort, request);
        });
    }

    @AfterEach
    void stop() {
        balancer.close();
    }

    @Test
    void statusAndDoctorReportBothClusters() {
        String[] status = {"status", "--endpoints=" + balancer.url(), "--timeout=1m"};
        for (LocalNode.Run run : List.of(
                LocalNode.run(Balsa.commandLine(Map.of(), status), status),
                LocalNode.run(Balsa.forSingleCommand(new DoctorCommand()), status[1], status[2]))) {
            assertThat(run.output()).contains("leads to separate clusters", Servers.uuid(home), Servers.uuid(other));
            assertThat(run.exit()).isNotZero();
        }
    }

    @Test
    void errorSaysWhyTheClientDoesNotFollow() {
        try (BalsaClient client =
                home.client().endpoints(balancer.url()).discovery(false).build()) {
            Servers.eventually(() -> {
                for (int i = 0; i < 20; i++) {
                    client.put("key", "value");
                }
                pool = List.of(other);
                Throwable failure =
                        catchThrowable(() -> client.get("key", CallOption.deadline(Duration.ofMillis(300))));
                pool = List.of(home);
                assertThat(failure).hasMessageContaining("beside its own; restart the client to switch");
            });
        }
    }
}
