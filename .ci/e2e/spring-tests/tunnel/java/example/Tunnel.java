package example;

import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;

/** With {@code --tunnel}, fails on its second run, like a post-processor that opens a port. */
@SuppressWarnings("removal") // Spring Boot 4.0 still runs this interface.
public class Tunnel implements EnvironmentPostProcessor {
    private static final AtomicBoolean IS_OPEN = new AtomicBoolean();

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        if (environment.containsProperty("tunnel") && IS_OPEN.getAndSet(true)) {
            throw new IllegalStateException("the tunnel is already open");
        }
    }
}
