package example;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.spring.ConfigChangedEvent;
import io.balsa.spring.LeaderContext;
import io.balsa.spring.LeaderOnly;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Uses the starter from a fat jar, with none of its optional dependencies. */
@SpringBootApplication
@EnableScheduling
public class Application {
    private static final CompletableFuture<String> READ = new CompletableFuture<>();
    private static final CompletableFuture<ConfigChangedEvent> CHANGED = new CompletableFuture<>();

    private final BalsaClient balsa;

    Application(BalsaClient balsa) {
        this.balsa = balsa;
    }

    public static void main(String... arguments) throws Exception {
        String prefix = "config/" + UUID.randomUUID();
        System.setProperty("spring.config.import", "optional:balsa:" + prefix);
        try (var context = SpringApplication.run(Application.class, arguments)) {
            String file = "tried-in: " + READ.get(2, TimeUnit.MINUTES);
            context.getBean(BalsaClient.class).put(prefix + "/application.yml", file);
            CHANGED.get(2, TimeUnit.MINUTES);
            System.out.println(context.getEnvironment().getRequiredProperty("tried-in") + ": put and got");
        }
    }

    @EventListener
    void on(ConfigChangedEvent event) {
        CHANGED.complete(event);
    }

    @Scheduled(fixedDelay = 100)
    @LeaderOnly("frameworks")
    void putAndGet() {
        balsa.put("tried-in", "Spring Boot " + SpringBootVersion.getVersion(), CallOption.fence(LeaderContext.held()));
        READ.complete(balsa.get("tried-in").orElseThrow().valueText());
    }
}
