package io.balsa.client.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientInternals;
import io.balsa.client.internal.call.CallOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** When the pages of a listing grow. */
final class PageSizeTest {
    @Test
    void onlyTheDefaultSizeGrows() {
        CallOptions options = options(Duration.ofHours(1));

        assertThat(sizes(PageSize.whole(100, options), Duration.ZERO)).containsExactly(100, 1_000);
        assertThat(sizes(PageSize.lazy(100, options), Duration.ZERO)).containsExactly(100, 1_000);
        assertThat(sizes(PageSize.lazy(99, options), Duration.ZERO)).containsExactly(99, 99);
    }

    @Test
    void lazyListingNeedsAFasterLinkToGrow() {
        CallOptions options = options(Duration.ofMinutes(1));
        Duration page = Duration.ofMillis(61);

        assertThat(sizes(PageSize.whole(100, options), page)).containsExactly(100, 1_000);
        assertThat(sizes(PageSize.lazy(100, options), page)).containsExactly(100, 100);
        assertThat(sizes(PageSize.whole(100, options(Duration.ofSeconds(1))), page))
                .containsExactly(100, 100);
    }

    /** Returns the sizes of two pages, of which the first takes at least that time. */
    private static List<Integer> sizes(PageSize pageSize, Duration time) {
        int first = pageSize.read(size -> {
            long end = System.nanoTime() + time.toNanos();
            while (System.nanoTime() - end < 0) {
                LockSupport.parkNanos(end - System.nanoTime());
            }
            return size;
        });
        return List.of(first, pageSize.read(size -> size));
    }

    private static CallOptions options(Duration deadline) {
        try (BalsaClient client = BalsaClient.connect("http://127.0.0.1:1")) {
            return ClientInternals.calls(client).defaults().withDeadline(deadline);
        }
    }
}
