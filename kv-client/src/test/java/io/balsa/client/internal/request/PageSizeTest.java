package io.balsa.client.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientInternals;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.call.CallOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** When the pages of a listing grow, and when they return to the default size. */
final class PageSizeTest {
    private final List<Integer> requested = new ArrayList<>();

    @Test
    void grownPageThatTimesOutIsReadAtTheDefaultSizeLikeAllLaterOnes() {
        PageSize size = new PageSize(options(Duration.ofHours(1)));

        for (int page = 0; page < 4; page++) {
            assertThat(size.read(failingAbove(100, "deadline"))).isEqualTo(100);
        }
        assertThat(requested).containsExactly(100, 1_000, 100, 100, 100);
    }

    @Test
    void otherFailuresAreNotRepeated() {
        CallOptions options = options(Duration.ofHours(1));
        PageSize grown = new PageSize(options);
        var _ = grown.read(size -> size);

        assertThatThrownBy(() -> grown.read(failingAbove(0, "compacted"))).hasMessage("too large");
        assertThatThrownBy(() -> new PageSize(options).read(failingAbove(0, "deadline")))
                .hasMessage("too large");
        assertThatThrownBy(() -> new PageSize(500, options).read(failingAbove(0, "deadline")))
                .hasMessage("too large");
        assertThat(requested).containsExactly(1_000, 100, 500);
    }

    @Test
    void slowPagesDoNotGrow() {
        PageSize size = new PageSize(options(Duration.ofNanos(1)));

        assertThat(List.of(size.read(first -> first), size.read(second -> second)))
                .containsExactly(100, 100);
    }

    private IntFunction<Integer> failingAbove(int sizeMax, String code) {
        return size -> {
            requested.add(size);
            if (size > sizeMax) {
                throw new NotAppliedException(code, "too large");
            }
            return size;
        };
    }

    private static CallOptions options(Duration deadline) {
        try (BalsaClient client = BalsaClient.connect("http://127.0.0.1:1")) {
            return ClientInternals.calls(client).defaults().withDeadline(deadline);
        }
    }
}
