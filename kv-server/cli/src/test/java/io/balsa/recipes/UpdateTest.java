package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Codec;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.Lease;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.TypedKeys;
import io.balsa.client.UndecodableException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code update} with a function, on a real server. */
@Timeout(300)
final class UpdateTest {
    private static final Codec<Integer> NUMBER = Codec.of(
            number -> number.toString().getBytes(StandardCharsets.UTF_8),
            bytes -> Integer.valueOf(new String(bytes, StandardCharsets.UTF_8)));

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
    void concurrentUpdatesOfAnAbsentKeyEachTakeEffectOnce() {
        TypedKeys<Integer> numbers = client.typed(NUMBER);
        List<CompletableFuture<Integer>> updates = IntStream.range(0, 16)
                .mapToObj(_ -> RecipeServer.inThread(
                        () -> numbers.update("sum", old -> old.orElse(0) + 1).value()))
                .toList();

        assertThat(updates.stream().map(CompletableFuture::join).sorted())
                .isEqualTo(IntStream.rangeClosed(1, 16).boxed().toList());
    }

    @Test
    void keyThatIsCreatedOrDeletedMeanwhileIsReadAgain() {
        KeyValue created = client.update("raced", old -> {
            if (old.isEmpty()) {
                client.put("raced", "other");
            }
            return old.orElse("") + "+";
        });
        KeyValue recreated = client.update("raced", old -> {
            client.delete("raced");
            return old.orElse("absent");
        });

        assertThat(created.valueText()).isEqualTo("other+");
        assertThat(recreated.valueText()).isEqualTo("absent");
    }

    @Test
    void leaseIsKeptUnlessAnOptionReplacesIt() {
        try (Lease lease = client.lease(Caller.LONG_TTL)) {
            assertThat(updatedLease()).isZero();
            long ofTtl = updatedLease(CallOption.ttl(Caller.LONG_TTL));
            assertThat(updatedLease()).isPositive().isEqualTo(ofTtl);
            assertThat(updatedLease(CallOption.lease(lease))).isEqualTo(lease.id());
            assertThat(updatedLease(CallOption.keepLease())).isEqualTo(lease.id());
        }
    }

    private static long updatedLease(CallOption... options) {
        KeyValue written = client.update("leased", old -> old.orElse("") + "+", options);
        assertThat(client.get("leased")).contains(written);
        return written.lease();
    }

    @Test
    void keepLeaseCreatesNoKey() {
        assertThatThrownBy(() -> client.update("expired", _ -> "new", CallOption.keepLease()))
                .isInstanceOf(PreconditionFailedException.class);
        assertThat(client.get("expired")).isEmpty();
    }

    @Test
    void formerHolderCannotUpdate() {
        try (Held held = client.lock("guard").acquire(RecipeServer.LONG)) {
            CallOption fence = CallOption.fence("guard", held.fence());
            client.update("guarded", _ -> "first", fence);
            client.endLease(held.id());

            assertThatThrownBy(() -> client.update("guarded", _ -> "late", fence))
                    .isInstanceOf(FenceLostException.class);
        }
    }

    @Test
    void undecodableValueIsNotReplaced() {
        client.put("binary", new byte[] {-1});

        assertThatThrownBy(() -> client.update("binary", _ -> "text")).isInstanceOf(UndecodableException.class);
    }
}
