package io.balsa.client;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What cannot be meant is refused before anything is sent, and the message says which argument it was. */
final class ArgumentsTest {
    private static final Map<Class<?>, Object> VALID = Map.ofEntries(
            entry(String.class, "n1"),
            entry(String[].class, new String[] {"http://127.0.0.1:1"}),
            entry(Key.class, Key.of("k")),
            entry(byte[].class, new byte[1]),
            entry(int.class, 1),
            entry(long.class, 1L),
            entry(boolean.class, true),
            entry(ListQuery.class, ListQuery.all()),
            entry(Watched.class, Watched.key("k")),
            entry(KeyValue.class, new KeyValue(Key.of("k"), ByteBuffer.allocate(0), 1, 1, 1, 0)),
            entry(Object.class, "v"),
            entry(TypedValue.class, TypedValue.of(KeyValue.of("k", "v", 1), Codec.text())),
            entry(NewMember.class, NewMember.of("n4", "h:1")),
            entry(CallOption[].class, new CallOption[0]),
            entry(HealthCheck.class, HealthCheck.of(() -> true)),
            entry(KeyStore.class, assertDoesNotThrow(() -> KeyStore.getInstance("PKCS12"))),
            entry(Collection.class, new ArrayList<>()),
            entry(Function.class, Function.identity()),
            entry(Path.class, Path.of("a.pem")),
            entry(Duration.class, Duration.ofMillis(1)));

    private static final Set<String> MAY_BE_NULL = Set.of("revision", "target", "start", "end", "pageCursor", "cursor");

    @Test
    void nullArgumentIsRejectedWithItsParameterName() throws Exception {
        List<String> unnamed = new ArrayList<>();
        int tried = 0;
        try (BalsaClient client = BalsaClient.connect(FakeServer.refusedUrl())) {
            for (Object owner : List.of(
                    client,
                    client.typed(Codec.text()),
                    BalsaClient.builder(),
                    HealthCheck.of(() -> true),
                    Key.of("k"),
                    ListQuery.all(),
                    CallOption.exactlyOnce())) {
                for (Method method : methods(owner.getClass())) {
                    for (int i = 0; i < method.getParameterCount(); i++) {
                        if (mustNotBeNull(method, i)) {
                            tried++;
                            String said = whatIsSaidOfNull(owner, method, i);
                            String name = method.getParameters()[i].getName();
                            // A builder's or an option's argument goes by the name of its method, a key's text by that
                            // of the key.
                            String key = method.getDeclaringClass() == Key.class ? "key" : name;
                            if (!List.of(name + " is null", method.getName() + " is null", key + " is null")
                                    .contains(said)) {
                                unnamed.add(method + ", " + name + ": " + said);
                            }
                        }
                    }
                }
            }
        }
        assertThat(unnamed).isEmpty();
        assertThat(tried).isGreaterThan(100);
    }

    /** Also those of a superclass that its users do not see. */
    private static List<Method> methods(Class<?> type) {
        List<Method> methods = new ArrayList<>(List.of(type.getDeclaredMethods()));
        if (type.getSuperclass() != Object.class) {
            methods.addAll(methods(type.getSuperclass()));
        }
        return methods;
    }

    private static boolean mustNotBeNull(Method method, int index) {
        Parameter parameter = method.getParameters()[index];
        return Modifier.isPublic(method.getModifiers())
                && !method.isSynthetic()
                && !method.getName().matches("equals|compareTo")
                && !method.getName().equals("callbackExecutor") // Null has always been the default there,
                && !parameter.toString().equals("io.balsa.client.Key prefix") // and every key here.
                && !parameter.getType().isPrimitive()
                && !MAY_BE_NULL.contains(parameter.getName());
    }

    private static String whatIsSaidOfNull(Object owner, Method method, int index) throws Exception {
        Object[] arguments = new Object[method.getParameterCount()];
        for (int i = 0; i < arguments.length; i++) {
            boolean endpoint = method.getParameters()[i].getName().equals("endpoint");
            arguments[i] = i == index ? null : endpoint ? "http://n1" : VALID.get(method.getParameterTypes()[i]);
        }
        try {
            return "accepted: " + method.invoke(owner, arguments);
        } catch (InvocationTargetException refused) {
            Throwable cause = refused.getCause();
            return cause instanceof NullPointerException ? String.valueOf(cause.getMessage()) : String.valueOf(cause);
        }
    }

    /** Encoding by the book would store a question mark, which nobody wrote. */
    @ParameterizedTest
    @ValueSource(strings = {"ab\ud83d", "\ud83dab", "\ude00", "\ud83d\ud83d\ude00"})
    void unpairedSurrogateIsRejectedInKeysAndValues(String broken) throws Exception {
        try (BalsaClient client = BalsaClient.connect(FakeServer.refusedUrl())) {
            assertThatThrownBy(() -> client.put("k", broken))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the value is not valid Unicode");
            assertThatThrownBy(() -> client.compareAndSetAsync("k", broken, 1))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> client.put(broken, "v"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the key is not valid Unicode");
        }
    }

    @Test
    void compareAndSetWithRevisionZeroIsRejectedWithAHintToUseCreate() throws Exception {
        try (BalsaClient client = BalsaClient.connect(FakeServer.refusedUrl())) {
            assertThatThrownBy(() -> client.compareAndSet("k", "v", 0))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("create");
        }
    }
}
