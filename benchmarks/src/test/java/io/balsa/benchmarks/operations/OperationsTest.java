package io.balsa.benchmarks.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.operations.trial.Operation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OperationsTest {
    @ParameterizedTest
    @CsvSource({
        "--rows=locks:1, unknown row",
        "--rows=lock, needs a size",
        "--rows=lock:0, needs a size",
        "--rows=one-lock:1001, needs a size from 1 to 1000",
        "--rows=command-get:2, has no size",
        "--rounds=0, must be positive",
        "--seconds=0, must be positive",
        "--flush-delay-ms=-1, must not be negative",
        "--other=absent, 0 client jars",
        "--jar=absent.jar, absent.jar not found"
    })
    void aWrongArgumentFailsBeforeAnythingIsMeasured(String argument, String message, @TempDir Path directory)
            throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Operations operations = Operations.of(
                new PrintStream(output, true, StandardCharsets.UTF_8),
                List.of(argument, "--systems=balsa", "--out=" + directory, "--work-dir=" + directory));
        assertThat(operations.call()).isEqualTo(1);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains(message);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theGroupAllHasEveryOperation() {
        List<Row> rows = Row.select(List.of("all", "targets", "plain"));
        assertThat(rows)
                .doesNotHaveDuplicates()
                .allMatch(row -> Row.named(row.toString()).equals(row));
        assertThat(rows).extracting(Row::operation).contains(Operation.values());
    }
}
