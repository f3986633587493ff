package io.balsa.spring.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Stored job records stay readable, and during a rolling deployment, the last release reads the new ones. */
class ReleasedJobRecordsTest {
    @Test
    void releasedRecordsKeepTheirMeaningAndTheirFields() throws IOException {
        List<Path> files;
        try (Stream<Path> paths = Files.walk(Path.of("src/test/resources/released"))) {
            files = paths.filter(path -> path.toString().endsWith(".txt")).toList();
        }
        assertThat(files).isNotEmpty();
        for (Path file : files) {
            String released = Files.readString(file);
            JobRecord parsed = JobRecord.parse(released);
            assertThat(SampleJobRecords.all()).containsEntry(file.getFileName().toString(), parsed);
            assertThat(JobRecord.isWrittenBy(released, SampleJobRecords.FENCE)).isTrue();
            assertThat(parsed.format(SampleJobRecords.FENCE, SampleJobRecords.INSTANCE)
                            .lines())
                    .containsAll(released.lines().toList());
        }
    }
}
