package example.meter;

import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.LeadershipLostEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;

/** A service with an embedded Balsa node, which application.properties configures. */
@SpringBootApplication
@EnableScheduling
public class MeterApplication {
    private static final Logger LOG = LoggerFactory.getLogger(MeterApplication.class);

    public static void main(String[] arguments) {
        SpringApplication.run(MeterApplication.class, arguments);
    }

    @EventListener
    void gained(LeadershipGainedEvent event) {
        LOG.info("Gained leadership with fencing token {}", event.fence());
    }

    @EventListener
    void lost(LeadershipLostEvent event) {
        LOG.info("Lost leadership with fencing token {}: {}", event.fence(), event.reason());
    }
}
