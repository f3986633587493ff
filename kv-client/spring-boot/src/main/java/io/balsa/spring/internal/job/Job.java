package io.balsa.spring.internal.job;

import io.balsa.spring.internal.election.Term;
import io.balsa.spring.internal.job.JobRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A {@code @LeaderOnly} method of one bean, and its statistics on this instance. Thread-safe. */
public final class Job {
    enum Skip {
        NOT_LEADER,
        CLAIM_FAILED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    record Runs(LongAdder count, LongAdder nanos) {}

    /** A call of the method that has a time limit and has not returned yet. */
    record Execution(Term term, Thread thread, long startNanos) {}

    private final String election;
    private final String name;
    private final boolean catchUp;
    private final Duration timeout;
    private final Set<Execution> executions = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Semaphore> recordPermits = new ConcurrentHashMap<>();
    private final Map<Outcome, Runs> runs = new EnumMap<>(Outcome.class);
    private final Map<Skip, LongAdder> skips = new EnumMap<>(Skip.class);
    private volatile @Nullable Blockage blockage;

    // Guarded by this.
    private final BitSet schedules = new BitSet();
    private @Nullable Instant lastSuccess;
    private @Nullable Instant since;
    /** When {@link #lastSuccessOrStart} last changed. */
    private long changedNanos;

    Job(String election, String name, boolean catchUp, Duration timeout) {
        this.election = election;
        this.name = name;
        this.catchUp = catchUp;
        this.timeout = timeout;
        for (Outcome outcome : Outcome.values()) {
            runs.put(outcome, new Runs(new LongAdder(), new LongAdder()));
        }
        for (Skip reason : Skip.values()) {
            skips.put(reason, new LongAdder());
        }
    }

    public String election() {
        return election;
    }

    public String name() {
        return name;
    }

    boolean catchUp() {
        return catchUp;
    }

    /** Returns the time limit of a run, or zero if there is none. */
    Duration timeout() {
        return timeout;
    }

    /** Calls the method under its time limit. The current thread must be running as the leader. */
    void execute(Term.Task<Throwable> method) throws Throwable {
        if (timeout.isZero()) {
            method.run();
            return;
        }
        Execution execution =
                new Execution(Term.ofCurrentThread().orElseThrow(), Thread.currentThread(), System.nanoTime());
        try {
            executions.add(execution);
            method.run();
        } finally {
            executions.remove(execution);
        }
    }

    Optional<Execution> overdueExecution() {
        long limit = TimeUnit.NANOSECONDS.convert(timeout);
        return executions.stream()
                .filter(execution -> System.nanoTime() - execution.startNanos() > limit)
                .findAny();
    }

    public Optional<Blockage> blockage() {
        return Optional.ofNullable(blockage);
    }

    void setBlockage(@Nullable Blockage current) {
        blockage = current;
    }

    /** Returns the permit to use a schedule's record. It makes a refreshed bean wait for its predecessor's last run. */
    Semaphore recordPermit(int number) {
        return recordPermits.computeIfAbsent(number, _ -> new Semaphore(1));
    }

    /** Returns the lowest unused number, from 1. A method can have several schedules, and each has its own record. */
    synchronized int addSchedule() {
        int number = schedules.nextClearBit(1);
        schedules.set(number);
        return number;
    }

    synchronized void removeSchedule(int number) {
        schedules.clear(number);
    }

    Runs runs(Outcome outcome) {
        return Objects.requireNonNull(runs.get(outcome));
    }

    LongAdder skips(Skip reason) {
        return Objects.requireNonNull(skips.get(reason));
    }

    synchronized void ran(Outcome outcome, long nanos) {
        if (outcome == Outcome.SUCCESS) {
            lastSuccess = Instant.now();
            changedNanos = System.nanoTime();
        }
        runs(outcome).nanos().add(nanos);
        runs(outcome).count().increment();
    }

    /** Takes over the last success from a stored record, which another instance may have written. */
    synchronized void observe(JobRecord stored) {
        Instant before = lastSuccessOrStart();
        since = stored.since();
        lastSuccess = lastSuccess == null || lastSuccess.isAfter(Instant.now())
                ? stored.lastSuccess()
                : Schedule.later(lastSuccess, stored.lastSuccess());
        if (!Objects.equals(before, lastSuccessOrStart())) {
            changedNanos = System.nanoTime();
        }
    }

    /**
     * Returns the time since {@link #lastSuccessOrStart}. It is at least the time since this instance learned of it, so
     * it also grows if a clock that was ahead has recorded it.
     */
    synchronized Optional<Duration> successAge() {
        Duration known = Duration.ofNanos(System.nanoTime() - changedNanos);
        return Optional.ofNullable(lastSuccessOrStart())
                .map(time -> Duration.between(time, Instant.now()))
                .map(age -> age.compareTo(known) < 0 ? known : age);
    }

    synchronized @Nullable Instant lastSuccess() {
        return lastSuccess;
    }

    /** Returns the last success or, without one, when the job was first scheduled. Null until a record was read. */
    private @Nullable Instant lastSuccessOrStart() {
        return lastSuccess != null ? lastSuccess : since;
    }

    @Override
    public String toString() {
        return "job '" + name + "' of election '" + election + "'";
    }
}
