package io.balsa.benchmarks.operations.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Target;
import io.balsa.benchmarks.operations.trial.MemoryStore.Defect;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class OperationTest {
    private static final int SIZE = 8;
    /** A round on a busy machine may end before a defect has had an effect. */
    private static final int ROUNDS_MAX = 200;

    private static double measure(Operation operation, Defect defect, String command) throws Exception {
        Trial.Timing timing = new Trial.Timing(Duration.ZERO, Duration.ofMillis(20), Duration.ofMillis(20));
        Cli cli = new Cli(command, new Target(Protocol.BALSA, List.of("unused"), null, Store.TTL));
        return operation.measure(new Trial(cli, List.of(new MemoryStore(defect)), "directory", SIZE, timing));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "COMMAND_.*")
    void aCorrectStorePasses(Operation operation) throws Exception {
        assertThat(measure(operation, Defect.NONE, "")).isNotNegative();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ONE_LOCK,        ADMITS_EVERY_HOLDER, too many holders
            SEMAPHORE,       ADMITS_EVERY_HOLDER, too many holders
            READ_WRITE_LOCK, ADMITS_EVERY_HOLDER, too many holders
            LOCK,            REPEATS_TOKENS,      fencing token
            ONE_LOCK,        REPEATS_TOKENS,      fencing token
            READ_WRITE_LOCK, REPEATS_TOKENS,      fencing token
            LOCK,            KEEPS_A_LOCK,        remaining locks
            READ_LOCK,       KEEPS_A_LOCK,        remaining locks
            PUT,             LOSES_WRITES,        version
            FENCED_PUT,      WRITES_TWICE,        version
            TXN,             SKIPS_SECOND_KEY,    version
            TXN,             REJECTS_CONDITIONS,  condition was false
            GET,             READS_ANOTHER_VALUE, another value
            APPEND,          LOSES_WRITES,        queue length
            APPEND,          WRITES_TWICE,        queue length
            COUNTER,         LOSES_WRITES,        counter total
            CAS_COUNTER,     WRITES_TWICE,        counter total
            LIST,            OMITS_A_KEY,         listed bytes
            PAGED_LIST,      OMITS_A_KEY,         listed bytes
            CACHE,           OMITS_A_KEY,         cached keys
            DELETE,          OMITS_A_KEY,         deleted keys
            DELETE,          KEEPS_A_KEY,         remaining keys
            WATCH,           LOSES_WRITES,        events: 0 instead of 8
            WATCH,           WRITES_TWICE,        events: 16 instead of 8
            PUT,             FAILS_CALLS,         unavailable
            LEASE,           FAILS_CALLS,         unavailable
            """)
    void aDefectFailsTheRound(Operation operation, Defect defect, String message) {
        assertThatThrownBy(() -> {
                    for (int round = 0; round < ROUNDS_MAX; round++) {
                        measure(operation, defect, "");
                    }
                })
                .hasMessageContaining(message);
    }

    /** The command {@code echo} succeeds, and prints its arguments. */
    @ParameterizedTest
    @EnabledOnOs({OS.LINUX, OS.MAC})
    @CsvSource({
        "COMMAND_GET, false, NONE, exited with 1",
        "COMMAND_GET, echo, NONE, exited with 0 and printed",
        "COMMAND_PUT, echo, NONE, version",
        "COMMAND_LOCK, echo, KEEPS_A_LOCK, remaining locks"
    })
    void aCommandWithoutItsEffectFailsTheRound(Operation operation, String command, Defect defect, String message) {
        assertThatThrownBy(() -> measure(operation, defect, command)).hasMessageContaining(message);
    }
}
