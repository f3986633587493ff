package io.balsa.benchmarks.operations.trial;

import static io.balsa.benchmarks.client.Store.Grant.NO_TOKEN;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OccupancyTest {
    private final Occupancy occupancy = new Occupancy(3);

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void anExclusiveHolderMustBeAlone(boolean first, boolean second) {
        occupancy.enter(first, NO_TOKEN);
        assertThatThrownBy(() -> occupancy.enter(second, NO_TOKEN)).hasMessageContaining("too many holders");
    }

    @Test
    void oneSharerBeyondTheLimitIsRejected() {
        for (int i = 0; i < 3; i++) {
            occupancy.enter(false, NO_TOKEN);
        }
        assertThatThrownBy(() -> occupancy.enter(false, NO_TOKEN)).hasMessageContaining("too many holders");
    }

    @ParameterizedTest
    @ValueSource(longs = {6, 7})
    void aTokenMustExceedThePreviousHolders(long token) {
        occupancy.enter(true, 7);
        occupancy.leave(true);
        assertThatThrownBy(() -> occupancy.enter(true, token)).hasMessageContaining("fencing token");
    }
}
