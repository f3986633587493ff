package io.balsa.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class CensusTest {
    private static Instance instance(long confirmedAtNanos, boolean leads) {
        Instance instance = new Instance(0, 1) {
            @Override
            void start() {}
        };
        instance.watches = true;
        instance.registeredAtNanos = confirmedAtNanos;
        instance.campaigningAtNanos = confirmedAtNanos;
        instance.leads = leads;
        return instance;
    }

    @Test
    void onlyInstancesThatWereConfirmedAfterTheFaultAreReady() {
        Instance unwatched = instance(20, false);
        unwatched.watches = false;
        Instance deposed = instance(20, true);
        deposed.loseCandidacy();
        List<Instance> all = List.of(instance(20, true), instance(20, false), instance(9, true), unwatched, deposed);
        assertThat(Census.of(all, 10, 1, 7)).isEqualTo(new Census(2, 1, 0, 1, 0, 0, 7));
    }

    @Test
    void aChangeCountsOnceItsWholeNumberHasArrived() {
        Instance instance = instance(0, false);
        instance.onWatchData("{\"value\":\"change-1;\"}\n{\"value\":\"change-2;\"}");
        instance.onWatchData("{\"type\":\"heartbeat\"}");
        instance.onWatchData("{\"value\":\"change-3");
        assertThat(Census.of(List.of(instance), 0, 2, 0).changed()).isOne();
        assertThat(Census.of(List.of(instance), 0, 3, 0).changed()).isZero();
    }

    @Test
    void countsOfGeneratorsAreAddedAndTheLatestTimesKept() {
        Census sent = new Census(1, 2, 3, 4, 5, -6, 70);
        assertThat(Census.parse(sent.toLine()).plus(new Census(1, 1, 1, 1, 1, 8, 9)))
                .isEqualTo(new Census(2, 3, 4, 5, 6, 8, 70));
    }
}
