package io.balsa.recipes;

import static io.balsa.client.CallOption.keepLease;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.Txn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@link CallOption#keepLease} against a server. */
@Timeout(120)
final class KeepLeaseTest {
    private static final CallOption HOUR = CallOption.ttl(Duration.ofHours(1));
    private static RecipeServer server;
    private static BalsaClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
        client = server.operator();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    @Test
    void everyWriteOfAnExistingKeyCanKeepItsLease() {
        long lease = client.put("a", "1", HOUR).modRevision();
        client.put("a", "2", keepLease());
        long revision = client.update("a", "3", keepLease()).modRevision();
        try (Held held = client.lock("a").acquire(RecipeServer.LONG)) {
            client.compareAndSet("a", "4", revision, keepLease(), CallOption.fence(held));
        }
        assertThatThrownBy(() -> client.compareAndSet("a", "stale", revision, keepLease()))
                .isInstanceOf(PreconditionFailedException.class);
        PutResult last =
                client.commit(Txn.when().then(Txn.putKeepingLease("a", "5"))).put(0);

        KeyValue stored = client.get("a").orElseThrow();
        assertThat(last).isEqualTo(new PutResult(false, 5, lease, stored.modRevision()));
        assertThat(stored.valueText()).isEqualTo("5");
        assertThat(stored.lease()).isEqualTo(lease);
    }

    @Test
    void expiredKeyIsNotCreatedAgain() {
        client.put("short", "1", CallOption.ttl(Duration.ofSeconds(1)));

        // This ends only if the writes neither renew the lease nor remove it.
        RecipeServer.eventually(() -> {
            try {
                client.put("short", "2", keepLease());
                return false;
            } catch (PreconditionFailedException expired) {
                return true;
            }
        });

        assertThatThrownBy(() -> client.commit(Txn.when().then(Txn.putKeepingLease("short", "3"))))
                .isInstanceOf(PreconditionFailedException.class);
        assertThat(client.get("short")).isEmpty();
    }

    @Test
    void contradictoryCallsAreRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> client.put("k", "", keepLease(), HOUR));
        assertThatIllegalArgumentException().isThrownBy(() -> client.put("k", "", CallOption.lease(1), keepLease()));
        assertThatIllegalArgumentException().isThrownBy(() -> client.create("k", "", keepLease()));
        assertThatIllegalArgumentException().isThrownBy(() -> client.append("k/", "", keepLease()));
    }

    @Test
    void userNeedsToReadAndWriteTheKeyButNotToOwnItsLease() {
        client.access()
                .putRole(Role.named("app")
                        .with("both", Right.READ, Right.WRITE)
                        .with("read", Right.READ)
                        .with("write", Right.WRITE));
        client.access().putUser("app", List.of("app"));
        List.of("both", "read", "write").forEach(key -> client.put(key, "1", HOUR));
        try (BalsaClient app =
                server.client().token(client.access().newToken("app").secret()).build()) {
            assertThat(app.put("both", "2", keepLease()).version()).isEqualTo(2);
            assertThatThrownBy(() -> app.put("read", "2", keepLease())).isInstanceOf(ForbiddenException.class);
            assertThatThrownBy(() -> app.put("write", "2", keepLease())).isInstanceOf(ForbiddenException.class);
        }
    }
}
