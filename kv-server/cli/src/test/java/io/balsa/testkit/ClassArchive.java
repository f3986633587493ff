package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.process.Ports;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A class data sharing archive that cuts about a third from the startup time of the JVMs that tests launch. It is
 * created on first use, and recreated when the class path's contents or the JDK change.
 */
final class ClassArchive {
    private static final Path CLASSES = Path.of("cli/target/classes").toAbsolutePath();
    private static final Path DIRECTORY = Path.of("target/class-archive").toAbsolutePath();
    private static final Path ARCHIVE = DIRECTORY.resolve("server.jsa");

    private static @Nullable List<String> prepared;

    private ClassArchive() {}

    /** Returns the JVM options for this class path. One that begins with the classes of a planted bug gets no archive. */
    static synchronized List<String> options(List<String> classPath) {
        if (!Path.of(classPath.get(0)).equals(CLASSES)) {
            return List.of("-cp", String.join(File.pathSeparator, classPath));
        }
        try {
            prepared = prepared == null ? prepare(classPath) : prepared;
            return prepared;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    private static List<String> prepare(List<String> classPath) throws IOException, InterruptedException {
        Path lockFile = Files.createDirectories(DIRECTORY).resolve("lock");
        Path stamp = DIRECTORY.resolve("stamp");
        try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            String fingerprint = fingerprint(classPath);
            boolean stale = !Files.exists(stamp) || !Files.readString(stamp).equals(fingerprint);
            String jars = asJars(classPath, stale);
            if (stale) {
                record(jars);
                Files.writeString(stamp, fingerprint);
            }
            // Tests check the output of commands, so suppress the JVM's warnings about the archive.
            return List.of("-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:disable", "-cp", jars);
        }
    }

    private static String fingerprint(List<String> classPath) throws IOException {
        StringBuilder text = new StringBuilder(ServerJvm.JAVA + " " + Runtime.version());
        for (String element : classPath) {
            try (Stream<Path> files = Files.walk(Path.of(element))) {
                long times =
                        files.mapToLong(file -> file.toFile().lastModified()).sum();
                text.append('\n').append(element).append(' ').append(times);
            }
        }
        return text.toString();
    }

    /** Returns the class path with a jar in place of each directory: the JVM archives only classes from jars. */
    private static String asJars(List<String> classPath, boolean write) {
        List<String> jars = new ArrayList<>();
        for (String element : classPath) {
            boolean isDirectory = Files.isDirectory(Path.of(element));
            String jar = isDirectory ? DIRECTORY.resolve(jars.size() + ".jar").toString() : element;
            if (isDirectory && write) {
                ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
                assertThat(tool.run(System.out, System.err, "c0Mf", jar, "-C", element, "."))
                        .isZero();
            }
            jars.add(jar);
        }
        return String.join(File.pathSeparator, jars);
    }

    private static void record(String jars) throws IOException, InterruptedException {
        Path list = DIRECTORY.resolve("classes.txt");
        Path log = DIRECTORY.resolve("log");
        Path data = Files.createTempDirectory(DIRECTORY, "data");
        int port = Ports.free();
        ServerProcess server = new ServerProcess(
                "n1",
                port,
                ServerJvm.command(List.of("-XX:DumpLoadedClassList=" + list, "-cp", jars)),
                List.of("--id=n1", "--data-dir=" + data, "--http=127.0.0.1:" + port, "--raft=127.0.0.1:0"),
                log);
        server.start();
        try {
            KvHttp kv = new KvHttp();
            await("ready: " + server)
                    .atMost(Duration.ofMinutes(3))
                    .until(() -> !server.isAlive() || kv.isReady(server.http()));
            assertThat(server.isAlive()).as("%s is running", server).isTrue();
            kv.put(server.http(), "key", "value");
            kv.listAll(server.http(), "key", "linearizable");
            kv.read(server.http(), "/metrics");
        } finally {
            server.terminate();
            Directories.delete(data);
        }
        // If this fails, servers start without an archive.
        Files.deleteIfExists(ARCHIVE);
        new ProcessBuilder(
                        ServerJvm.JAVA,
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + list,
                        "-XX:SharedArchiveFile=" + ARCHIVE,
                        "-cp",
                        jars)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
    }
}
