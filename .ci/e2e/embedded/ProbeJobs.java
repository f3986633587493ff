package example.meter;

import io.balsa.spring.LeaderContext;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipLostEvent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;

/** Jobs that the fault test adds to the example. They log their runs for jobs.bash, which steers them with files. */
@Component
class ProbeJobs {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeJobs.class);
    private static final ThreadLocal<Instant> TRIGGER_TIME = new ThreadLocal<>();

    private final Path directory;
    private final String instance;

    ProbeJobs(@Value("${probe.directory}") String directory, @Value("${balsa.embedded.id}") String instance) {
        this.directory = Path.of(directory);
        this.instance = instance;
    }

    @Scheduled(cron = "* * * * * *", scheduler = "tickScheduler")
    @LeaderOnly
    void tick() {
        logRun("tick");
    }

    @Scheduled(cron = "*/2 * * * * *")
    @LeaderOnly
    void slow() throws InterruptedException {
        logRun("slow");
        Thread.sleep(1_500);
        waitWhileExists("hold", "holding");
    }

    @Scheduled(cron = "*/5 * * * * *")
    @LeaderOnly(catchUp = true)
    void report() {
        logRun("report");
    }

    /** An ordinary job that occupies the only thread of its scheduler, so that a due tick starts late. */
    @Scheduled(fixedDelay = 100, scheduler = "tickScheduler")
    void block() throws InterruptedException {
        waitWhileExists("block-" + instance, "blocked");
    }

    /** Delays the resignation until a report is due, so that no leader is there to run it on time. */
    @EventListener
    void linger(LeadershipLostEvent lost) throws InterruptedException {
        if (Files.exists(directory.resolve("linger"))) {
            long now = System.currentTimeMillis();
            long due = (now / 5_000 + 1) * 5_000;
            LOG.info("Probe missed {}", due / 1_000);
            Thread.sleep(due - now + 100);
        }
    }

    private void waitWhileExists(String file, String message) throws InterruptedException {
        if (Files.exists(directory.resolve(file))) {
            LOG.info("Probe {}", message);
            while (Files.exists(directory.resolve(file))) {
                Thread.sleep(50);
            }
        }
    }

    static void logRun(String job) {
        Instant scheduled = LeaderContext.scheduledTime();
        LOG.info(
                "Probe run {} {} {}",
                job,
                scheduled.getEpochSecond(),
                Instant.now().getEpochSecond());
    }

    @Configuration(proxyBeanMethods = false)
    static class Schedulers {
        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            ThreadPoolTaskScheduler scheduler = new TriggerTimes();
            scheduler.setPoolSize(6);
            return scheduler;
        }

        @Bean
        ThreadPoolTaskScheduler tickScheduler() {
            return new TriggerTimes();
        }
    }

    /** Provides the scheduled time to the control, whose starter has no {@code scheduledTime()}. */
    static class TriggerTimes extends ThreadPoolTaskScheduler {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
            AtomicReference<Instant> next = new AtomicReference<>();
            Runnable withTime = () -> {
                TRIGGER_TIME.set(next.get());
                task.run();
            };
            return super.schedule(withTime, context -> {
                next.set(trigger.nextExecution(context));
                return next.get();
            });
        }
    }
}
