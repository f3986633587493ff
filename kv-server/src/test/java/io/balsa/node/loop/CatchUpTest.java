package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Timeouts;
import org.junit.jupiter.api.Test;

final class CatchUpTest {
    private final CatchUp catchUp = new CatchUp(Timeouts.STANDARD);

    @Test
    void serverThatTrailsTheLeaderSlightlyStaysCaughtUp() {
        for (long tick = 0; tick < 2_000; tick++) {
            catchUp.leaderCommitted(tick + 100, tick);
            catchUp.applied(tick);
            assertThat(catchUp.isCaughtUp(tick)).isEqualTo(tick >= 100);
        }
    }

    @Test
    void reachingAnOldCommitIndexIsNotEnough() {
        catchUp.leaderCommitted(10, 0);
        catchUp.leaderCommitted(20, 1_000);
        catchUp.applied(10);
        assertThat(catchUp.isCaughtUp(1_000)).isFalse();

        catchUp.leaderCommitted(20, 1_001);
        catchUp.applied(20);
        assertThat(catchUp.isCaughtUp(1_001)).isTrue();
        assertThat(catchUp.isCaughtUp(2_000)).isFalse();
    }
}
