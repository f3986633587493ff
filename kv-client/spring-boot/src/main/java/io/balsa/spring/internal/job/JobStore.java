package io.balsa.spring.internal.job;

import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the {@link JobRecord} of one schedule. Only one thread at a time may use it, apart from
 * {@link #blockage}.
 *
 * <p>Writes carry the fencing token, so the record that a leader reads first contains every claim of its predecessors.
 * They also compare the revision, so that a delayed write cannot overwrite a later one of the same leader.
 */
final class JobStore {
    private static final Log LOG = LogFactory.getLog("io.balsa.spring.JobStore");
    private static final long REFRESH_NANOS = Duration.ofSeconds(30).toNanos();

    private final JobRegistry registry;
    private final Job job;
    private final String key;
    private final Clock clock;
    private final JobRecord empty;

    private volatile JobRecord record;
    /** The key's last known revision: 0 if it is absent, and -1 if it has not been read in this term. */
    private long revision = -1;

    private long nextReadNanos = System.nanoTime();
    private boolean unsaved;
    private volatile @Nullable String readFailure;
    private volatile @Nullable String writeFailure;

    JobStore(JobRegistry registry, Job job, int schedule, Clock clock) {
        this.registry = registry;
        this.job = job;
        this.key = prefix(job.election()) + job.name() + (schedule == 1 ? "" : "#" + schedule);
        this.clock = clock;
        this.empty = JobRecord.empty(clock.instant());
        this.record = empty;
    }

    static String prefix(String election) {
        return "balsa/jobs/" + election + "/";
    }

    JobRecord record() {
        return record;
    }

    /** Returns whether the latest write failed. */
    boolean isFailing() {
        return writeFailure != null;
    }

    /** Returns why the record keeps the leader from running the job, if it does. */
    Optional<Blockage> blockage() {
        JobRecord last = record;
        String failure = readFailure != null ? readFailure : writeFailure;
        if (failure != null) {
            return Optional.of(new Blockage(Blockage.Reason.RECORD_FAILED, failure));
        }
        if (isAhead(last)) {
            return Optional.of(new Blockage(
                    Blockage.Reason.CLOCK,
                    "it was last recorded at " + last.written() + ", which is in the future."
                            + " Synchronize the clocks. If that time is wrong, delete the key '" + key + "'."));
        }
        if (last.isAbandoned()) {
            return Optional.of(
                    new Blockage(
                            Blockage.Reason.ABANDONED,
                            "its run for " + last.scheduled() + " was abandoned after " + last.attempt()
                                    + " attempts without an outcome. Check whether it crashes or hangs. The next run starts as scheduled."));
        }
        return Optional.empty();
    }

    /** Returns whether a clock that was ahead has written the record. */
    boolean isAhead(JobRecord written) {
        return written.written()
                .isAfter(clock.instant().plus(registry.properties().warnAfter()));
    }

    void beginTerm() {
        revision = -1;
        unsaved = false;
        record = JobRecord.empty(clock.instant());
        readFailure = null;
        writeFailure = null;
    }

    /** Updates the job's last success in the background. Followers call this for their metrics. */
    void observe() {
        if (!isReadDue()) {
            return;
        }
        var _ = registry.elections().client().getAsync(key).whenComplete((stored, failure) -> {
            if (failure == null) {
                job.observe(stored.map(this::parse).orElse(empty));
            } else if ((failure instanceof CompletionException ? failure.getCause() : failure)
                    instanceof ForbiddenException) {
                job.observe(empty);
            }
        });
    }

    private boolean isReadDue() {
        long now = System.nanoTime();
        if (now - nextReadNanos < 0) {
            return false;
        }
        nextReadNanos = now + REFRESH_NANOS;
        return true;
    }

    /**
     * Reads the record when a term begins, and later to notice if an operator has deleted it. Also retries saving an
     * outcome. Returns false if a request fails.
     *
     * @param update a change to save before the next run is computed
     */
    boolean synchronize(Held held, UnaryOperator<JobRecord> update) {
        if (isReadDue() || revision < 0 || readFailure != null || isAhead(record)) {
            try {
                adopt(registry.elections().client().get(key, CallOption.consistency(Consistency.LINEARIZABLE)), held);
                readFailure = null;
            } catch (BalsaException failure) {
                readFailure = failed(failure, "read");
                return false;
            }
        }
        JobRecord updated = update.apply(record);
        unsaved |= !updated.equals(record);
        record = updated;
        return !unsaved || write(record, held);
    }

    /** Records the start of a run. The run may start only if this method returns true. */
    boolean claim(Instant scheduled, Held held) {
        return write(record.start(scheduled, clock.instant()), held);
    }

    void finish(JobRecord.Outcome outcome, Held held) {
        record = record.finish(outcome, clock.instant(), job.lastSuccess());
        unsaved = true;
        // Also after the term has ended: a leader that shuts down still holds the lock.
        var _ = write(record, held); // synchronize retries.
    }

    private boolean write(JobRecord next, Held held) {
        String text = next.format(held.fence(), registry.elections().value());
        try {
            while (true) {
                Txn txn = Txn.when(revision == 0 ? Txn.absent(key) : Txn.modRevision(key, revision))
                        .then(Txn.put(key, text))
                        .otherwise(Txn.get(key));
                TxnResult result = registry.elections().client().commit(txn, CallOption.fence(held));
                writeFailure = null;
                if (result.succeeded()) {
                    revision = result.put(0).modRevision();
                    record = next;
                    unsaved = false;
                    return true;
                }
                if (adopt(result.get(0), held)) {
                    return false;
                }
            }
        } catch (BalsaException failure) {
            if (held.isAlive()) {
                writeFailure = failed(failure, "write");
            }
            return false;
        }
    }

    /**
     * Replaces the record with the stored one, and returns whether it did. A write of this term is not adopted: if its
     * response was lost, it claims a run that never started.
     */
    private boolean adopt(Optional<KeyValue> stored, Held held) {
        long previous = revision;
        revision = stored.map(KeyValue::modRevision).orElse(0L);
        boolean isOwn = stored.isPresent() && JobRecord.isWrittenBy(stored.get().valueText(), held.fence());
        if (revision == previous || (isOwn && previous >= 0)) {
            return false;
        }
        Instant now = clock.instant();
        Optional<JobRecord> parsed = stored.map(this::parse);
        record = parsed.orElseGet(() -> JobRecord.empty(now));
        unsaved = parsed.isEmpty(); // The next leader needs a record to know what it has missed.
        job.observe(record);
        writeFailure = null;
        return true;
    }

    private @Nullable JobRecord parse(KeyValue stored) {
        try {
            return JobRecord.parse(stored.valueText());
        } catch (IllegalArgumentException malformed) {
            LOG.warn("Ignoring the malformed job record '" + key + "': " + malformed.getMessage());
            return null;
        }
    }

    /** Handles a failed request, and returns its description. */
    private String failed(BalsaException failure, String permission) {
        String description = "the leader cannot " + permission + " its record '" + key + "': " + failure.getMessage();
        if (failure instanceof ForbiddenException) {
            job.observe(record);
            return description + ". Add --grant read,write:" + prefix(job.election()) + " to the user's role.";
        }
        return description;
    }
}
