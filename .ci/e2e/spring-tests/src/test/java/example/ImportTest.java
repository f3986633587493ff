package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import java.time.Duration;
import org.jasypt.encryption.StringEncryptor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;

@BalsaCluster(nodes = 1)
@SpringBootTest(properties = {"balsa.endpoints=${test.cluster}", "balsa.deadline=1m"})
@DirtiesContext // The cluster stops after this class.
class ImportTest {
    @BeforeAll
    static void push(TestCluster cluster) {
        cluster.client().put("config/orders/application.yml", "host: db1");
        System.setProperty("test.cluster", String.join(",", cluster.urls()));
    }

    @Test
    void followsTheCluster(TestCluster cluster, @Autowired Environment environment, @Autowired StringEncryptor jasypt) {
        assertThat(environment.getProperty("host")).isEqualTo("db1");

        cluster.client().put("config/orders/application.yml", "host: ENC(" + jasypt.encrypt("db2") + ")");
        await().atMost(Duration.ofMinutes(1)).until(() -> !"db1".equals(environment.getProperty("host")));
        assertThat(environment.getProperty("host")).isEqualTo("db2");
    }
}
