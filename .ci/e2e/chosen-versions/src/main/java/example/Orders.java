package example;

import io.balsa.client.BalsaClient;
import java.net.InetAddress;
import java.net.Socket;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Imports a YAML file, and logs what works. It needs only the dependencies that the starter brings. */
@SpringBootApplication
public class Orders {
    public static void main(String... arguments) throws Exception {
        try (var context = SpringApplication.run(Orders.class, arguments)) {
            var environment = context.getEnvironment();
            context.getBean(BalsaClient.class).put("tried-in", SpringBootVersion.getVersion());
            LoggerFactory.getLogger(Orders.class)
                    .info(
                            "Spring Boot {} imports {} and {}",
                            SpringBootVersion.getVersion(),
                            environment.getProperty("color"),
                            probe(environment.getProperty("local.server.port", Integer.class)));
        }
    }

    private static String probe(@Nullable Integer port) throws Exception {
        if (port == null) {
            return "opens no port";
        }
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return "serves HTTP";
    }
}
