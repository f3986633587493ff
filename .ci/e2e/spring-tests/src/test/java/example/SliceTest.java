package example;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.autoconfigure.json.JsonTest;

@JsonTest(properties = "balsa.config.enabled=false")
class SliceTest {
    @Test
    void hasOnlyLocalValues(@Value("${host}") String host) {
        assertThat(host).isEqualTo("local");
    }
}
