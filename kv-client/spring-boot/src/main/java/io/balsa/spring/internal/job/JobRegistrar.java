package io.balsa.spring.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;

/** Passes the tasks of {@code @LeaderOnly} methods to {@link JobTimer}s, and schedules all others as usual. */
final class JobRegistrar extends ScheduledTaskRegistrar {
    private static final ThreadLocal<@Nullable BiFunction<Schedule, Runnable, JobTimer>> TIMERS = new ThreadLocal<>();

    // Guarded by this.
    private final List<JobTimer> waiting = new ArrayList<>();
    private boolean started;

    /** Treats the task that {@code registration} schedules as a schedule of {@code job}. */
    void register(JobRegistry registry, Job job, @Nullable ZoneId cronZone, Runnable registration) {
        TIMERS.set((schedule, task) -> {
            JobTimer timer = new JobTimer(registry, job, schedule, cronZone, task);
            registry.add(timer);
            return timer;
        });
        try {
            registration.run();
        } finally {
            TIMERS.remove();
        }
    }

    @Override
    public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
        return TIMERS.get() == null
                ? super.scheduleCronTask(task)
                : divert(task, new Schedule.Cron(task.getTrigger())).scheduleCronTask(task);
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
        return TIMERS.get() == null
                ? super.scheduleFixedDelayTask(task)
                : divert(task, new Schedule.FixedDelay(task.getIntervalDuration(), task.getInitialDelayDuration()))
                        .scheduleFixedDelayTask(task);
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
        return TIMERS.get() == null
                ? super.scheduleFixedRateTask(task)
                : divert(task, new Schedule.FixedRate(task.getIntervalDuration(), task.getInitialDelayDuration()))
                        .scheduleFixedRateTask(task);
    }

    @Override
    public @Nullable ScheduledTask scheduleOneTimeTask(OneTimeTask task) {
        return TIMERS.get() == null
                ? super.scheduleOneTimeTask(task)
                : divert(task, new Schedule.Once(task.getInitialDelayDuration()))
                        .scheduleOneTimeTask(task);
    }

    /**
     * Creates a timer, and returns a registrar that only wraps its future in a {@link ScheduledTask}. Spring needs one
     * to list and cancel the task, and the class has no public constructor.
     */
    private ScheduledTaskRegistrar divert(Task task, Schedule schedule) {
        JobTimer timer = Objects.requireNonNull(TIMERS.get()).apply(schedule, task.getRunnable());
        if (!defer(timer)) {
            start(timer);
        }
        ScheduledTaskRegistrar wrapper = new ScheduledTaskRegistrar();
        wrapper.setTaskScheduler(new AlreadyScheduled(timer.future()));
        return wrapper;
    }

    private synchronized boolean defer(JobTimer timer) {
        return !started && waiting.add(timer);
    }

    private synchronized List<JobTimer> takeWaiting() {
        started = true;
        List<JobTimer> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    @Override
    protected void scheduleTasks() {
        super.scheduleTasks();
        takeWaiting().forEach(this::start);
    }

    private void start(JobTimer timer) {
        timer.start(Objects.requireNonNull(getScheduler()));
    }

    private record AlreadyScheduled(ScheduledFuture<?> future) implements TaskScheduler {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
            return future;
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, Instant start) {
            return future;
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
            return future;
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
            return future;
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
            return future;
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
            return future;
        }
    }
}
