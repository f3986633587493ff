package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Prints an imported value. */
@SpringBootApplication
public class Orders {
    public static void main(String... arguments) {
        try (var context = SpringApplication.run(Orders.class, arguments)) {
            System.out.println("host=" + context.getEnvironment().getProperty("host"));
        }
    }
}
