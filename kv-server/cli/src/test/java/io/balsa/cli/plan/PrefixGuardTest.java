package io.balsa.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.files.SharedServer;
import io.balsa.client.ListQuery;
import io.balsa.client.Txn;
import io.balsa.client.TxnCondition;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The conditions that cover the time between a guard's last listing and the transaction. */
@Tag("extended")
final class PrefixGuardTest extends SharedServer {
    private static boolean holdsAfter(Runnable change) {
        server.put("p/a", "1", "p/b", "1");
        PrefixGuard guard =
                new PrefixGuard("p/", server.client.list(ListQuery.prefix("p/")).toList(), entry -> false);
        change.run();
        return server.client
                .commit(Txn.when(guard.conditions(List.of()).toArray(TxnCondition[]::new))
                        .then(Txn.get("p/a")))
                .succeeded();
    }

    @Test
    void conditionsDetectEachKindOfChangeUnderThePrefix() {
        assertThat(holdsAfter(() -> server.put("p2/a", "1"))).isTrue();
        assertThat(holdsAfter(() -> server.put("p/new", "1"))).isFalse();
        assertThat(holdsAfter(() -> server.put("p/a", "1"))).isFalse();
        assertThat(holdsAfter(() -> server.client.delete("p/b"))).isFalse();
    }
}
