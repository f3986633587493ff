package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Consistency;
import io.balsa.node.Timeouts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the latencies between regions follow from the round trips, as docs/operating/requirements.md states. */
@Tag("extended")
final class RegionsTest {
    private static final int FRANKFURT = 0;
    private static final int DUBLIN = 1;
    private static final int VIRGINIA = 2;

    @Test
    void writeLatencyIsTheRoundTripToTheLeaderPlusItsNearestMajority() {
        Regions regions = new Regions(Timeouts.WAN, 5);
        regions.moveLeaderTo(FRANKFURT);
        double toDublin = Regions.ROUND_TRIP_MILLIS[FRANKFURT][DUBLIN];
        double toVirginia = Regions.ROUND_TRIP_MILLIS[FRANKFURT][VIRGINIA];
        assertThat(regions.putMillis(FRANKFURT)).isBetween(toDublin, toDublin * 1.1 + 3);
        assertThat(regions.putMillis(VIRGINIA)).isBetween(toDublin + toVirginia, (toDublin + toVirginia) * 1.1 + 3);
        assertThat(regions.getMillis(VIRGINIA, Consistency.LINEARIZABLE)).isBetween(toVirginia, toVirginia * 1.1 + 3);
        assertThat(regions.getMillis(VIRGINIA, Consistency.STALE)).isLessThan(2);
    }

    @Test
    void clusterRecoversFromLosingTheLeadersRegion() {
        Regions regions = new Regions(Timeouts.WAN, 6);
        regions.moveLeaderTo(DUBLIN);
        assertThat(regions.leaderChangesWithin(600))
                .as("leaders without a fault")
                .isZero();
        assertThat(regions.outageMillis()).isBetween(500.0, 15_000.0);
    }
}
