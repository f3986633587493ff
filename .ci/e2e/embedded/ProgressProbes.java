package example.meter;

import io.balsa.client.BalsaClient;
import io.balsa.embedded.BalsaNode;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.lock.BalsaLockProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.stereotype.Component;

/** The application's side of the faults in progress.bash, which steers them with files. */
@Component
@ConditionalOnProperty(name = "balsa.embedded.enabled", matchIfMissing = true)
class ProgressProbes {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressProbes.class);

    private final Path directory;
    private final String instance;
    private final DefaultListableBeanFactory beans;
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final BalsaLockProvider locks;

    ProgressProbes(
            @Value("${probe.directory}") String directory,
            BalsaNode node,
            List<MeterBinder> binders,
            DefaultListableBeanFactory beans) {
        this.directory = Path.of(directory);
        this.instance = node.id();
        this.beans = beans;
        binders.forEach(binder -> binder.bindTo(meters));
        // With a short deadline, a short outage is enough to make a release fail.
        BalsaClient client = BalsaClient.builder()
                .endpoints(node.url())
                .discovery(false)
                .deadline(Duration.ofSeconds(2))
                .build();
        this.locks = new BalsaLockProvider(client, "shedlock/");
    }

    /** Undoes {@code @EnableScheduling} if the file "unscheduled" exists at startup. */
    @Bean
    static BeanDefinitionRegistryPostProcessor schedulingSwitch(Environment environment) {
        return registry -> {
            if (Files.exists(Path.of(environment.getProperty("probe.directory"), "unscheduled"))) {
                DefaultListableBeanFactory beans = (DefaultListableBeanFactory) registry;
                List.of(beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false))
                        .forEach(beans::removeBeanDefinition);
            }
        };
    }

    /** Shares its only thread with the job "tick". */
    @Scheduled(cron = "* * * * * *", scheduler = "tickScheduler")
    @LeaderOnly
    void unlimited() {
        ProbeJobs.logRun("unlimited");
        hangWhileExists("hang");
    }

    @Scheduled(cron = "* * * * * *")
    @LeaderOnly(timeout = "3s")
    void limited() {
        ProbeJobs.logRun("limited");
        hangWhileExists("deadlock-" + instance);
    }

    /** Runs only on request, because killing its holder would rightly stop it for four hours. */
    @Scheduled(fixedDelay = 500)
    void shedlock() {
        if (Files.exists(directory.resolve("shedlock"))) {
            locks.lock(new LockConfiguration(Instant.now(), "probe", Duration.ofHours(4), Duration.ZERO))
                    .ifPresent(this::runLocked);
        }
    }

    private void runLocked(SimpleLock lock) {
        LOG.info("Probe locked shedlock by {}", instance);
        hangWhileExists("hold-shedlock");
        try {
            lock.unlock();
        } finally {
            LOG.info("Probe unlocked");
        }
    }

    /** Destroys a bean and creates it again, as Spring Cloud's refresh scope does. */
    @Scheduled(fixedDelay = 200)
    void refresh() throws IOException {
        if (Files.deleteIfExists(directory.resolve("refresh-" + instance))) {
            beans.destroySingleton("refreshable");
            beans.getBean("refreshable");
            LOG.info("Probe refreshed");
        }
    }

    @Scheduled(fixedDelay = 1_000)
    void logGauges() {
        meters.find("balsa.job.blocked").gauges().stream()
                .filter(gauge -> gauge.value() == 1)
                .map(gauge -> gauge.getId())
                .forEach(id -> LOG.info("Probe gauge {} {}", id.getTag("name"), id.getTag("reason")));
    }

    /** Ignores interrupts, as a deadlock does. */
    private void hangWhileExists(String file) {
        if (Files.exists(directory.resolve(file))) {
            LOG.info("Probe hanging");
            while (Files.exists(directory.resolve(file))) {
                Thread.interrupted();
                LockSupport.parkNanos(50_000_000);
            }
        }
    }

    @Component("refreshable")
    static class Refreshable {
        @Scheduled(cron = "* * * * * *")
        @LeaderOnly
        void refreshed() {
            ProbeJobs.logRun("refreshed");
        }
    }
}
