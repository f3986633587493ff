package example;

import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** With {@code --tunnel=URL}, sets the endpoints. It fails on its second run, like one that opens a port. */
@SuppressWarnings("removal") // Spring Boot 4.0 still runs this interface.
public class Tunnel implements EnvironmentPostProcessor {
    private static final AtomicBoolean IS_OPEN = new AtomicBoolean();

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        String url = environment.getProperty("tunnel");
        if (url == null) {
            return;
        }
        if (IS_OPEN.getAndSet(true)) {
            throw new IllegalStateException("the tunnel is already open");
        }
        Map<String, Object> values = Map.of("balsa.endpoints", url, "tunnel.host", environment.getProperty("host", ""));
        System.out.println("tunnel.host=" + values.get("tunnel.host"));
        environment.getPropertySources().addFirst(new MapPropertySource("tunnel", values));
    }
}
