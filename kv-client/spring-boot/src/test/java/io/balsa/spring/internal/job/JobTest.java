package io.balsa.spring.internal.job;

import static io.balsa.spring.Instance.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class JobTest {
    @Test
    void aSuccessInTheFutureAgesAndIsReplaced() {
        Job job = new Job("jobs", "report", false, Duration.ZERO);
        job.observe(succeededIn(Duration.ofDays(365)));
        eventually(() -> job.successAge().orElseThrow().toMillis() > 0);
        job.observe(succeededIn(Duration.ofDays(-2)));
        assertThat(job.successAge().orElseThrow().toDays()).isEqualTo(2);
    }

    private static JobRecord succeededIn(Duration offset) {
        Instant time = Instant.now().plus(offset);
        return JobRecord.empty(Instant.EPOCH).finish(JobRecord.Outcome.SUCCESS, time, time);
    }
}
