package io.balsa.spring.internal.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** A job record in each state. {@code kv-server/compatibility record} runs this class with a released starter. */
final class SampleJobRecords {
    static final long FENCE = 7_000_000_000_000_001L;
    static final String INSTANCE = "host=a";

    private SampleJobRecords() {}

    /** Returns the samples by file name. */
    static Map<String, JobRecord> all() {
        Instant since = Instant.parse("2026-01-01T00:00:00.123456Z");
        JobRecord empty = JobRecord.empty(since);
        JobRecord running = empty.start(since.plusSeconds(60), since.plusSeconds(61));
        Map<String, JobRecord> samples = new TreeMap<>(Map.of("empty.txt", empty, "running.txt", running));
        for (JobRecord.Outcome outcome : JobRecord.Outcome.values()) {
            samples.put(outcome.label() + ".txt", running.finish(outcome, since.plusSeconds(62), since.plusSeconds(2)));
        }
        JobRecord retried = running.start(since.plusSeconds(60), since.plusSeconds(70));
        samples.put("retried.txt", retried.withCron("0 * * * * * UTC", since));
        return samples;
    }

    /** Writes the samples to the directory that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        for (Map.Entry<String, JobRecord> sample : all().entrySet()) {
            Files.writeString(
                    directory.resolve(sample.getKey()), sample.getValue().format(FENCE, INSTANCE));
        }
    }
}
