package io.balsa.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** The applications that {@link HostProcessIsolationIT} runs, each in a new JVM. */
final class GuestProgram {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private GuestProgram() {}

    public static void main(String... arguments) {
        try {
            Path data = Path.of(arguments[1]);
            switch (arguments[0]) {
                case "cycles" -> cycles(data, Integer.parseInt(arguments[2]));
                case "redeploy" -> redeploy(data);
                case "disk" -> diskFailure(data);
                case "refused" ->
                    assertThatThrownBy(node(data)::start)
                            .isInstanceOf(NodeFailedException.class)
                            .hasMessageContaining(arguments[2]);
                default -> throw new IllegalArgumentException(arguments[0]);
            }
            System.out.println("passed"); // The JVM must now end without System.exit.
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private static NodeBuilder node(Path data) {
        return BalsaNode.builder().dataDir(data).http("127.0.0.1:0").client(client -> client.deadline(TIMEOUT));
    }

    private static void cycles(Path data, int count) throws IOException {
        List<String> logged = captureLog();
        var _ = TimeZone.getDefault(); // The JDK sets user.timezone on first use.
        Map<Object, Object> properties = Map.copyOf(System.getProperties());
        List<Handler> handlers = List.of(Logger.getLogger("").getHandlers());
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        List<String> signals = procLines("status", "SigCgt");

        cycle(data, 1);
        // Libraries start a few daemon threads once per process.
        awaitOnly(threads, "Cleaner-.*|jnr.*Finalizer");
        threads = Thread.getAllStackTraces().keySet();
        int descriptors = descriptors().size();
        List<String> mappings = procLines("maps", data.toString());
        for (int i = 2; i <= count; i++) {
            cycle(data, i);
        }

        awaitOnly(threads, "");
        assertThat(descriptors()).hasSizeLessThanOrEqualTo(descriptors).noneMatch(file -> file.startsWith(data + "/"));
        // Native libraries stay loaded.
        assertThat(procLines("maps", data.toString()))
                .hasSameSizeAs(mappings)
                .allMatch(line -> line.contains("/native/"));
        assertThat(Path.of(System.getProperty("java.io.tmpdir"))).isEmptyDirectory();
        assertThat(Map.copyOf(System.getProperties())).isEqualTo(properties);
        assertThat(procLines("status", "SigCgt")).isEqualTo(signals);
        assertThat(Logger.getLogger("").getHandlers()).containsExactlyElementsOf(handlers);
        assertThat(Thread.getDefaultUncaughtExceptionHandler()).isNull();
        assertThat(Object.class.getModule().isOpen("java.nio", GuestProgram.class.getModule()))
                .isFalse();
        assertThat(logged)
                .contains("INFO io.balsa.Server n1 has shut down")
                .allMatch(line -> !line.startsWith("SEVERE"));
    }

    /** An application that uses Balsa from an application server's shared class path. */
    public static final class Deployed {
        private Deployed() {}

        public static long run(Path data) {
            try (BalsaNode node = BalsaNode.builder()
                    .dataDir(data)
                    .http("127.0.0.1:0")
                    .client(client -> client.deadline(Duration.ofMinutes(1)))
                    .start()) {
                node.ready().join();
                return node.client().counter("starts").add(1);
            }
        }
    }

    private static void redeploy(Path data) throws Exception {
        WeakReference<ClassLoader> loader = deploy(data);
        await().pollInSameThread().atMost(TIMEOUT).until(() -> {
            System.gc();
            return loader.refersTo(null);
        });
    }

    private static WeakReference<ClassLoader> deploy(Path data) throws Exception {
        ClassLoader shared = GuestProgram.class.getClassLoader();
        URL[] path = {GuestProgram.class.getProtectionDomain().getCodeSource().getLocation()};
        try (var application = new URLClassLoader(path, shared) {
            final Class<?> main = findClass(Deployed.class.getName());
        }) {
            Thread.currentThread().setContextClassLoader(application);
            assertThat(application.main.getMethod("run", Path.class).invoke(null, data))
                    .isEqualTo(1L);
            return new WeakReference<>(application);
        } finally {
            Thread.currentThread().setContextClassLoader(shared);
        }
    }

    private static void cycle(Path data, int number) {
        try (BalsaNode node = node(data)
                .setting("heartbeat-ms", "10")
                .setting("election-ms", "20-30")
                .start()) {
            node.ready().join();
            assertThat(node.client().counter("starts").add(1)).isEqualTo(number);
        }
    }

    private static void awaitOnly(Set<Thread> threads, String tolerated) {
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .filteredOn(thread -> !threads.contains(thread))
                        .extracting(Thread::getName)
                        // The JDK's shared timer for CompletableFuture, and a common pool that serves as one.
                        .allMatch(name -> name.matches(tolerated)
                                || name.contains("DelayScheduler")
                                || name.startsWith("ForkJoinPool.commonPool")));
    }

    private static List<String> procLines(String file, String containing) throws IOException {
        return Files.readAllLines(Path.of("/proc/self", file)).stream()
                .filter(line -> line.contains(containing))
                .toList();
    }

    private static List<String> descriptors() throws IOException {
        List<String> targets = new ArrayList<>();
        try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
            for (Path link : links.toList()) {
                try {
                    targets.add(Files.readSymbolicLink(link).toString());
                } catch (NoSuchFileException closed) {
                    // The JVM opens files briefly.
                }
            }
        }
        return targets;
    }

    private static List<String> captureLog() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger.getLogger("").addHandler(new Handler() {
            @Override
            public void publish(LogRecord entry) {
                lines.add(entry.getLevel() + " " + entry.getLoggerName() + " " + entry.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        });
        return lines;
    }

    /** Runs with a file size limit, which makes a write to the store fail. */
    private static void diskFailure(Path data) throws Exception {
        CompletableFuture<NodeFailedException> reported = new CompletableFuture<>();
        try (BalsaNode node = node(data).onFailure(reported::complete).start()) {
            node.ready().join();
            int acknowledged = 0;
            while (node.isRunning() && acknowledged < 1_000) {
                acknowledged += put(node.client(), "key/" + acknowledged) ? 1 : 0;
            }
            NodeFailedException failure = reported.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(failure).hasMessageStartingWith("n1 halted: ").hasMessageContaining(data.toString());
            assertThat(node.failure()).containsSame(failure);
            URI url = URI.create(node.url());
            assertThatThrownBy(() -> new Socket(url.getHost(), url.getPort()).close())
                    .isInstanceOf(ConnectException.class);
            assertThat(descriptors()).noneMatch(file -> file.startsWith(data + "/"));
            Files.writeString(data.resolveSibling("acknowledged"), String.valueOf(acknowledged));
        }
    }

    private static boolean put(BalsaClient client, String key) {
        try {
            client.put(key, new byte[500_000], CallOption.deadline(Duration.ofSeconds(1)));
            return true;
        } catch (BalsaException failed) {
            return false;
        }
    }
}
