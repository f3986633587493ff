package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Deploys the packaged jar as a servlet container does, on a thread that lives on. */
@Timeout(120)
final class ClassLoaderIT {
    /** The deployed application. */
    public static final class Application implements Function<String, Long> {
        @Override
        public Long apply(String url) {
            Duration wait = Duration.ofMinutes(1);
            try (BalsaClient client =
                            BalsaClient.builder().endpoints(url).deadline(wait).build();
                    Held held = client.lock("job").acquire(wait)) {
                client.watch(Watched.prefix("app/").initial(), changes -> {});
                client.elect("job", "", HealthCheck.of(() -> true), leader -> {});
                return client.putAsync(held.name(), "v").join().modRevision();
            }
        }
    }

    @Test
    void classLoaderOfAClosedClientCanBeCollected() throws Exception {
        FakeLocks locks = new FakeLocks();
        try (FakeServer server = new FakeServer(
                request -> request.method().equals("PUT") ? FakeServer.Response.written(57) : locks.respond(request))) {
            WeakReference<ClassLoader> loader = deploy(server.url());
            Await.until(() -> {
                clearSoftReferences();
                return loader.refersTo(null);
            });
        }
    }

    /** A soft reference is no leak, because the JVM clears it before it runs out of memory. */
    private static void clearSoftReferences() {
        assertThatThrownBy(() -> Arrays.fill(new long[Integer.MAX_VALUE - 8], 1))
                .hasMessage("Java heap space");
    }

    private static WeakReference<ClassLoader> deploy(String url) throws Exception {
        URL[] path = Stream.of(BalsaClient.class, Application.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        ClassLoader container = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(loader);
            Class<?> type = loader.loadClass(Application.class.getName());
            assertThat(type.getMethod("apply", String.class)
                            .invoke(type.getConstructor().newInstance(), url))
                    .isEqualTo(57L);
            return new WeakReference<>(loader);
        } finally {
            Thread.currentThread().setContextClassLoader(container);
        }
    }
}
