package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A program's tests can make whatever a call answers with, and whatever it throws. */
final class TestFactoriesTest {
    private static Stream<Class<?>> kinds(Class<?> type) {
        Class<?>[] below = type.isSealed() ? type.getPermittedSubclasses() : new Class<?>[0];
        return Stream.concat(Stream.of(type), Arrays.stream(below).flatMap(TestFactoriesTest::kinds));
    }

    @Test
    void eachExceptionHasAPublicConstructor() {
        List<Class<?>> concrete = kinds(BalsaException.class)
                .filter(type -> !Modifier.isAbstract(type.getModifiers()))
                .toList();
        assertThat(concrete).hasSizeGreaterThan(6).allMatch(type -> type.getConstructors().length == 1);
    }

    @Test
    void constructedExceptionsExposeTheirArguments() throws Exception {
        for (Class<?> type : kinds(BalsaException.class)
                .filter(type -> !Modifier.isAbstract(type.getModifiers()))
                .toList()) {
            Constructor<?> constructor = type.getConstructors()[0];
            Object[] arguments = Arrays.stream(constructor.getParameters())
                    .map(parameter -> switch (parameter.getName()) {
                        case "code" -> "busy";
                        case "message" -> "why";
                        case "key" -> Key.of("k");
                        default -> 57L;
                    })
                    .toArray();
            BalsaException made = (BalsaException) constructor.newInstance(arguments);
            assertThat(made).hasMessageContaining("why");
            assertThat(made.code()).matches("[a-z_]+");
            assertThat(made.attempts()).isEmpty();
        }
        assertThat(new PreconditionFailedException("why", 57).modRevision()).isEqualTo(57);
        assertThat(new NotAppliedException("busy", "why").code()).isEqualTo("busy");
        assertThat(new SpaceQuotaException("why", 1, 2).actual()).isEqualTo(2);
    }

    @Test
    void txnResultBuiltForTestsReturnsTheGivenResultsAndRejectsWrongTypes() {
        PutResult put = new PutResult(true, 1, 57, 57);
        KeyValue found = KeyValue.of("k", "v", 56);
        TxnResult result = TxnResult.of(true, 57, put, false, Optional.of(found), 3L);
        assertThat(result.put(0)).isEqualTo(put);
        assertThat(result.deleted(1)).isFalse();
        assertThat(result.get(2)).contains(found);
        assertThat(result.number(3)).isEqualTo(3);
        assertThatThrownBy(() -> result.number(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> TxnResult.of(true, 57, "v")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void cachedPrefixFactoryServesTheGivenEntries() throws Exception {
        CachedPrefix cached = CachedPrefix.of(List.of(KeyValue.of("b", "2", 57), KeyValue.of("a", "1", 56)));
        assertThat(cached.get("a").orElseThrow().valueText()).isEqualTo("1");
        assertThat(cached.snapshot().keySet()).containsExactly(Key.of("a"), Key.of("b"));
        assertThat(cached.await(57, Duration.ZERO)).isTrue();
        cached.close();
        assertThat(cached.await(58, Duration.ofMinutes(1))).isFalse();
    }

    @Test
    void keyValueDescribesItsValue() {
        assertThat(KeyValue.of("k", "£10", 7))
                .hasToString("KeyValue[key=k, value=£10, version=1, createRevision=7, modRevision=7, lease=0]");
        assertThat(KeyValue.of("k", "x".repeat(1_000), 7).toString())
                .contains("x…")
                .hasSizeLessThan(300);
        assertThat(new KeyValue(Key.of("k"), ByteBuffer.wrap(new byte[] {-1, 0}), 1, 7, 7, 0).toString())
                .contains("value=<2 bytes>");
    }
}
