package io.balsa.cli.launch;

import io.balsa.kv.machine.KvStateMachine;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Chooses the first revision of a restored or recovered cluster, which must exceed every revision issued before. The
 * data alone cannot tell that number: the old cluster, or another cluster restored from the same backup, may have
 * issued higher revisions. The first revision is therefore the current Unix time in microseconds, which is high enough
 * if clusters average under a million revisions per second.
 *
 * <p>With {@code --short-revisions}, it is the time since the start of 2025, in units of 10 microseconds.
 */
final class RevisionOptions {
    /**
     * The highest allowed first revision: the year 2223 in Unix microseconds. It leaves 10^15 revisions below 2^53, up
     * to which JSON parsers that use doubles are exact.
     */
    private static final long FIRST_REVISION_MAX = 8_000_000_000_000_000L;

    /** How far the first revision may always exceed the data's, so that data beyond that limit can be restored too. */
    private static final long HEADROOM = 1_000_000_000_000L;

    /**
     * The smallest revision with 15 digits. {@code --short-revisions} stays below it, because etcd clients that use
     * Lua's cjson library print only 14 digits.
     */
    private static final long SHORT_LIMIT = 100_000_000_000_000L;

    /**
     * The highest allowed first revision with {@code --short-revisions}. Such revisions are derived from the clock, and
     * reach this value in the year 2053.
     */
    private static final long FIRST_SHORT_REVISION_MAX = SHORT_LIMIT / 10 * 9;

    private static final long SHORT_REVISIONS_PER_MILLI = 100;

    /** A clock before this date has not been set. */
    private static final Instant EARLIEST = Instant.parse("2025-01-01T00:00:00Z");

    private static final Duration SKEW_MAX = Duration.ofMinutes(1);

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private CommandSpec spec;

    @Option(
            names = "--min-revision",
            paramLabel = "N",
            description = "Make all new revisions and fencing tokens greater than N. They are derived from the"
                    + " clock, so this option is needed only if a clock is or was wrong.")
    private @Nullable Long minimum;

    @Option(
            names = "--short-revisions",
            description = "Keep revisions below 10^14, for etcd clients that print only 14 digits, such as APISIX."
                    + " Fencing tokens then increase only if the cluster averages fewer than 100,000 revisions per"
                    + " second, and was never restored or recovered without this option.")
    private boolean keepsShort;

    @Option(
            names = "--long-revisions",
            description = "Use revisions of 16 digits, which cannot be undone. This is the default, unless the cluster"
                    + " may have served etcd clients: it then needs this option or --short-revisions.")
    private boolean allowsLong;

    /**
     * Returns the first revision, or throws {@link ParameterException} if no safe one is known.
     *
     * @param stored the last revision in the data
     * @param written when the data was written, or any time before
     */
    long firstRevision(long stored, Instant written, Instant now) {
        if (keepsShort && allowsLong) {
            throw usage("--short-revisions and --long-revisions cannot be combined");
        }
        long clock = clock(now);
        long max = keepsShort ? FIRST_SHORT_REVISION_MAX : Math.max(FIRST_REVISION_MAX, stored + HEADROOM);
        if (keepsShort && stored >= max) {
            throw usage(
                    "--short-revisions: the data is already at revision " + stored + ", and revisions cannot decrease."
                            + " Copy the keys into a new cluster with 'balsa export' and 'balsa import' instead");
        }
        if (clock > max) {
            throw usage("this machine's clock shows " + now + ", which is too far in the future; correct it");
        }
        if (minimum != null && (minimum < 0 || minimum > max)) {
            throw usage("--min-revision must be between 0 and " + max);
        }
        boolean clockIsBehind =
                clock <= stored || now.isBefore(EARLIEST) || now.plus(SKEW_MAX).isBefore(written);
        if (clockIsBehind && (minimum == null || minimum <= stored)) {
            throw usage("this machine's clock (" + now + ") is behind the data (revision " + stored
                    + "), so fencing tokens could be issued twice. Correct the clock, or pass"
                    + " --min-revision with a number above every revision that the old cluster may have issued");
        }
        return minimum == null ? clock : Math.max(clock, minimum);
    }

    /** Explains what the first revision means for clients and for the next recovery. */
    void report(PrintWriter out, long firstRevision) {
        out.println("Revisions and fencing tokens continue above " + firstRevision + ".");
        if (keepsShort) {
            out.println(
                    "They exceed all earlier ones only if the cluster averaged fewer than 100,000 revisions per second,"
                            + " and was never restored or recovered without --short-revisions.");
        }
        if (isAheadOfClock(firstRevision)) {
            out.println("Warning: this revision is ahead of the clock. Record it: every"
                    + " later restore or recovery needs a greater --min-revision.");
        }
    }

    /**
     * Describes the choice that the user must still make if the old cluster may have served etcd clients, and its
     * revisions can stay short.
     */
    Optional<String> missingChoice(KvStateMachine old) {
        long lowest = Math.max(old.revision(), minimum == null ? 0 : minimum);
        return keepsShort
                        || allowsLong
                        || !old.history().mayHaveServedEtcdClients()
                        || lowest >= FIRST_SHORT_REVISION_MAX
                ? Optional.empty()
                : Optional.of("this cluster may have served etcd clients. Add --short-revisions if one of them"
                        + " prints only 14 digits of a revision, as APISIX does: its watches would miss changes."
                        + " Otherwise, add --long-revisions");
    }

    /** Throws {@link ParameterException} if there is a {@link #missingChoice}. */
    void requireChoice(KvStateMachine old) {
        missingChoice(old).ifPresent(choice -> {
            throw usage(choice);
        });
    }

    /**
     * Returns whether the first revision was set by {@code --min-revision} to a value above the one derived from the
     * clock. There may then be no safety margin between the old cluster's last revision and this one.
     */
    boolean isAheadOfClock(long firstRevision) {
        return firstRevision > clock(Instant.now());
    }

    private long clock(Instant time) {
        return keepsShort
                ? SHORT_REVISIONS_PER_MILLI * (time.toEpochMilli() - EARLIEST.toEpochMilli())
                : TimeUnit.MILLISECONDS.toMicros(time.toEpochMilli());
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
