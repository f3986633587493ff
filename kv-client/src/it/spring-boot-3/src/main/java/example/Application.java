package example;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.spring.LeaderContext;
import io.balsa.spring.LeaderOnly;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Uses the starter from a fat jar, with none of its optional dependencies. */
@SpringBootApplication
@EnableScheduling
public class Application {
    private static final CompletableFuture<String> READ = new CompletableFuture<>();

    private final BalsaClient balsa;

    Application(BalsaClient balsa) {
        this.balsa = balsa;
    }

    public static void main(String... arguments) throws Exception {
        try (var context = SpringApplication.run(Application.class, arguments)) {
            System.out.println(READ.get(2, TimeUnit.MINUTES) + ": put and got");
        }
    }

    @Scheduled(fixedDelay = 100)
    @LeaderOnly("frameworks")
    void putAndGet() {
        balsa.put("tried-in", "Spring Boot " + SpringBootVersion.getVersion(), CallOption.fence(LeaderContext.held()));
        READ.complete(balsa.get("tried-in").orElseThrow().valueText());
    }
}
