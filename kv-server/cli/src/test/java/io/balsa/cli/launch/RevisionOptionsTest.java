package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class RevisionOptionsTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final long CLOCK = 1_800_000_000_000_000L;

    private static RevisionOptions options(String... arguments) {
        CommandLine restore = new CommandLine(new RestoreCommand());
        restore.parseArgs(Stream.concat(Stream.of("FILE"), Stream.of(arguments)).toArray(String[]::new));
        return (RevisionOptions) Objects.requireNonNull(restore.getMixins().get("revisions"));
    }

    @Test
    void firstRevisionAfterARestoreIsDerivedFromTheClockNotFromTheBackupRevision() {
        assertThat(options().firstRevision(7, NOW, NOW)).isEqualTo(CLOCK);
        assertThat(options().firstRevision(CLOCK + 500, NOW, NOW.plusSeconds(1)))
                .isEqualTo(CLOCK + 1_000_000);
        assertThat(options().firstRevision(7, NOW, NOW.plusSeconds(2))).isEqualTo(CLOCK + 2_000_000);
    }

    @Test
    void minRevisionOptionNeverLowersTheFirstRevision() {
        assertThat(options("--min-revision=5").firstRevision(7, NOW, NOW)).isEqualTo(CLOCK);
        assertThat(options("--min-revision=" + 2 * CLOCK).firstRevision(CLOCK + 1, NOW, NOW))
                .isEqualTo(2 * CLOCK);
    }

    @Test
    void clockOlderThanTheBackupIsRejectedWithoutASufficientMinRevision() {
        assertThatThrownBy(() -> options().firstRevision(CLOCK, NOW, NOW)).hasMessageContaining("is behind");
        assertThatThrownBy(() -> options().firstRevision(7, NOW.plusSeconds(3_600), NOW))
                .hasMessageContaining("is behind");
        assertThatThrownBy(() -> options().firstRevision(7, Instant.EPOCH, Instant.ofEpochSecond(90)))
                .hasMessageContaining("is behind");
        assertThatThrownBy(() -> options("--min-revision=5").firstRevision(CLOCK, NOW, NOW))
                .hasMessageContaining("is behind");
    }

    @Test
    void dataBeyondTheHighestFirstRevisionCanBeRestored() {
        assertThat(options("--min-revision=8000001000000000").firstRevision(8_000_000_000_000_001L, NOW, NOW))
                .isEqualTo(8_000_001_000_000_000L);
    }

    @Test
    void revisionsBeyondDoublePrecisionAreRejected() {
        assertThatThrownBy(() -> options("--min-revision=" + (1L << 53)).firstRevision(7, NOW, NOW))
                .hasMessageContaining("must be between");
        assertThatThrownBy(() -> options().firstRevision(7, NOW, Instant.parse("2300-01-01T00:00:00Z")))
                .hasMessageContaining("correct it");
    }

    @Test
    void shortRevisionsOptionDerives100000RevisionsPerClockSecondAndRejects15DigitValues() {
        RevisionOptions options = options("--short-revisions");
        long first = options.firstRevision(7, NOW, NOW);
        assertThat(first).isEqualTo(6_431_040_000_000L);
        assertThat(options.firstRevision(first + 99_999, NOW, NOW.plusSeconds(1)))
                .isEqualTo(first + 100_000);
        assertThatThrownBy(() -> options.firstRevision(first + 100_000, NOW, NOW.plusSeconds(1)))
                .hasMessageContaining("is behind");
        assertThatThrownBy(() -> options.firstRevision(CLOCK, NOW, NOW)).hasMessageContaining("cannot decrease");
        assertThatThrownBy(() -> options("--short-revisions", "--min-revision=100000000000000")
                        .firstRevision(7, NOW, NOW))
                .hasMessageContaining("must be between");
    }
}
