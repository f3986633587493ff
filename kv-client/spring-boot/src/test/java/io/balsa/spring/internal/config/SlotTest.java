package io.balsa.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ReflectionUtils;

final class SlotTest {
    private final StandardEnvironment environment = new StandardEnvironment();

    private static ConfigDataLocation location(String text) {
        return Objects.requireNonNull(ConfigDataLocation.of(text));
    }

    private static Slot slot(ConfigDataLocation location) {
        return new Slot(location, List.of(Location.DEFAULT_NAME), false);
    }

    private void addCopyOfMarker(Slot slot) {
        environment
                .getPropertySources()
                .addLast(new MapPropertySource(slot.marker().getName(), Map.of()));
    }

    @Test
    void aCopiedImportStaysMandatoryWhileAnotherApplicationStartsWithAnOptionalOne() throws InterruptedException {
        addCopyOfMarker(slot(location("balsa:orders")));
        Thread other = new Thread(slot(location("optional:balsa:orders"))::marker);
        other.start();
        other.join();
        assertThat(Slot.in(environment))
                .map(found -> found.location().toString())
                .containsExactly("balsa:orders");
    }

    @Test
    void aCopiedImportStaysOptionalAndDropsItsOrigin() {
        Method withOrigin = Objects.requireNonNull(
                ReflectionUtils.findMethod(ConfigDataLocation.class, "withOrigin", Origin.class));
        ReflectionUtils.makeAccessible(withOrigin);
        Object fromFile =
                ReflectionUtils.invokeMethod(withOrigin, location("optional:balsa:a;balsa:b"), new Origin() {});
        addCopyOfMarker(slot((ConfigDataLocation) Objects.requireNonNull(fromFile)));
        assertThat(Slot.in(environment)).singleElement().satisfies(found -> {
            assertThat(found.location()).hasToString("optional:balsa:a;balsa:b");
            assertThat(found.location().getOrigin()).isNull();
        });
    }
}
