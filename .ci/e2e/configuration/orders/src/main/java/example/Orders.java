package example;

import io.balsa.spring.ConfigChangedEvent;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Prints two properties from different files, at the start and after each change. */
@SpringBootApplication
public class Orders {
    private final Environment environment;

    Orders(Environment environment) {
        this.environment = environment;
    }

    public static void main(String[] args) {
        SpringApplication application = new SpringApplication(Orders.class);
        application.setKeepAlive(true);
        application.run(args);
    }

    @EventListener({ApplicationReadyEvent.class, ConfigChangedEvent.class})
    void print() {
        System.out.println(environment.resolveRequiredPlaceholders("database ${db.host}:${db.port}"));
    }
}
