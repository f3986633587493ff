package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.process.Ports;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InProcessTest {
    @Test
    void startsAndStopsInAPoolThatCannotAddAThread(@TempDir Path directory) {
        ForkJoinPool full = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 1, 1, 1, null, 1, TimeUnit.MINUTES);
        CompletableFuture<String> result = new CompletableFuture<>();
        full.execute(() -> {
            String url;
            try (InProcess server = InProcess.start(
                    "--id=n1", "--data-dir=" + directory, "--http=127.0.0.1:0", "--raft=127.0.0.1:" + Ports.free())) {
                url = server.url();
            } catch (Exception failure) {
                result.completeExceptionally(failure);
                return;
            }
            result.complete(url);
        });
        full.shutdown();
        assertThat(result.join()).startsWith("http://127.0.0.1:");
    }
}
