package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spring.internal.election.Candidacies;
import io.balsa.spring.lock.BalsaLockAutoConfiguration;
import io.balsa.spring.lock.LockProperties;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.io.ClassPathResource;

/** A blank property counts as absent. */
final class BlankPropertiesIT {
    @EnableConfigurationProperties(EmbeddedProperties.class)
    @ImportAutoConfiguration(BalsaLockAutoConfiguration.class)
    static class AllProperties {}

    @ParameterizedTest
    @ValueSource(strings = {"", "${UNSET_VARIABLE:}", "${UNSET_VARIABLE: }"})
    void everyPropertyHasItsDefault(String blank) throws IOException {
        String metadata = new String(
                new ClassPathResource("META-INF/spring-configuration-metadata.json").getContentAsByteArray(),
                StandardCharsets.UTF_8);
        List<String> properties = Pattern.compile("\"name\": \"(balsa\\.[^\"]+)")
                .matcher(metadata.substring(metadata.indexOf("\"properties\":")))
                .results()
                .map(name -> name.group(1) + "=" + blank)
                .toList();
        assertThat(properties).hasSizeGreaterThan(35);

        try (Instance instance = new Instance(properties, AllProperties.class)) {
            for (Class<?> type : List.of(
                    BalsaProperties.class,
                    ElectionProperties.class,
                    EmbeddedProperties.class,
                    HealthCheckProperties.class,
                    JobProperties.class,
                    LockProperties.class)) {
                assertThat(instance.context.getBean(type))
                        .usingRecursiveComparison()
                        .isEqualTo(new Binder(List.of()).bindOrCreate("absent", type));
            }
            assertThat(instance.context.containsBean("balsaLockRegistry")).isTrue();
            assertThat(instance.context.containsBean("balsaNode")).isFalse();
            assertThat(instance.context.getBean(Candidacies.class).value()).isNotBlank();
        }
    }

    @Test
    void tokenMayEndWithANewlineAndUnknownPropertiesAreStillRejected() {
        try (Instance instance =
                new Instance(List.of("balsa.token=balsa_secret\n", "balsa.locks.enabled=false"), AllProperties.class)) {
            assertThat(instance.client()).isNotNull();
            assertThat(instance.context.containsBean("balsaLockRegistry")).isFalse();
        }
        assertThatThrownBy(() -> new Instance(List.of("balsa.election.tll="))).hasStackTraceContaining("unbound");
    }
}
