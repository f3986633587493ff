package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest(properties = {"balsa.config.enabled=false", "balsa.election.enabled=false"})
@MockitoBean(types = BalsaClient.class)
class WithoutClusterTest {
    @Test
    void hasOnlyLocalValues(@Value("${host}") String host) {
        assertThat(host).isEqualTo("local");
    }
}
