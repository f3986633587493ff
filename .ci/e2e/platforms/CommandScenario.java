import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A single server and the commands, each in its own process. */
final class CommandScenario {
    private static final String JAVA =
            System.getProperty("scenario.java", System.getProperty("java.home") + "/bin/java");
    private static final String JAR =
            Path.of("kv-server/target/kv-server.jar").toAbsolutePath().toString();
    private static final Pattern SERVES = Pattern.compile("serves HTTP on (\\S+),.*");
    private static final String TIMEOUT = "--timeout=120s";

    private final Path work;
    private Process server;
    private String url = "";

    CommandScenario(Path work) {
        this.work = work;
    }

    void run() throws Exception {
        try (BalsaClient client = startServer("data")) {
            client.put("large", new byte[1 << 20]);
            // The JDK's launcher for Windows turns these into "??", "A" and the names of files.
            for (String key : Scenario.IS_WINDOWS ? List.of("東京", "Ā", "*") : List.of("東京")) {
                expect(0, "", "put", key, "*", TIMEOUT);
                Scenario.checkEqual(
                        "the key and value arrive intact",
                        Optional.of("*"),
                        client.get(key).map(KeyValue::valueText));
            }
        }
        server.destroyForcibly().waitFor();
        try (BalsaClient client = startServer("data")) {
            Scenario.check("a killed server keeps its data", client.get("東京").isPresent(), "no key");
        }
        Process get = balsa("get", "large", TIMEOUT).start();
        get.getInputStream().close();
        Scenario.checkEqual("a closed pipe is no error", 0, get.waitFor());
        if (Scenario.IS_WINDOWS) {
            onWindows();
        } else {
            expect(0, "holds job", "lock", "job", "--ttl=120s", TIMEOUT, "--", "sh", "-c", "echo holds $BALSA_LOCK");
        }
        server.destroyForcibly().waitFor();
    }

    private void onWindows() throws Exception {
        expect(125, "neither Linux nor macOS", "lock", "job", TIMEOUT, "--", "cmd", "/c", "echo holds %BALSA_LOCK%");
        expect(0, "", "role", "set", "audited", "--grant=read:a", TIMEOUT);
        Path audit = work.resolve("data/audit.log");
        Scenario.check(
                "the audit log is written", Scenario.await(() -> audit.toFile().length() > 0), "nothing");
        expect(0, "", "backup", "backup", TIMEOUT);
        server.destroyForcibly().waitFor();
        expect(125, "neither Linux nor macOS", "elect", "job", "--check=true", "--", "cmd");
        expect(2, "--hook does not work on Windows", "verify", "--hook=true");
        expect(4, "shrink does not work on Windows", "shrink", "--data-dir=data");
        expect(
                4,
                "too full for a map",
                "server",
                "--id=n1",
                "--data-dir=huge",
                "--http=127.0.0.1:0",
                "--raft=127.0.0.1:0",
                "--state-map-gb=65536");
        String raft = "--raft=" + url.replace("http://", ""); // Only recorded.
        expect(0, "", "recover", "--data-dir=data", raft, "--yes");
        expect(0, "", "restore", "backup", "--id=n1", "--data-dir=restored", raft);
        try (BalsaClient client = startServer("restored")) {
            Scenario.check("a restored server has the data", client.get("東京").isPresent(), "no key");
        }
    }

    private BalsaClient startServer(String directory) throws Exception {
        Path log = Files.createTempFile(work, "server", ".log");
        server = balsa("server", "--id=n1", "--data-dir=" + directory, "--http=127.0.0.1:0", "--raft=127.0.0.1:0")
                .redirectOutput(log.toFile())
                .start();
        Scenario.await(() -> !server.isAlive() || SERVES.matcher(read(log)).find());
        String output = read(log);
        Matcher serves = SERVES.matcher(output);
        Scenario.check("a server starts", serves.find(), output);
        System.out.print(output);
        long warnings =
                output.lines().filter(line -> line.contains(Scenario.WARNING)).count();
        Scenario.checkEqual("it warns once on Windows, and nowhere else", Scenario.IS_WINDOWS ? 1L : 0L, warnings);
        url = "http://" + serves.group(1);
        return BalsaClient.builder().endpoints(url).deadline(Scenario.WAIT_MAX).build();
    }

    private void expect(int code, String text, String... arguments) throws Exception {
        Path log = Files.createTempFile(work, "command", ".log");
        int exit = balsa(arguments).redirectOutput(log.toFile()).start().waitFor();
        Scenario.check(
                arguments[0] + " exits with " + code + (text.isEmpty() ? "" : ": " + text),
                exit == code && read(log).contains(text),
                exit + ": " + read(log));
    }

    private static String read(Path log) throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    private ProcessBuilder balsa(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                JAVA,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Djava.io.tmpdir=" + work,
                "-jar",
                JAR));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(work.toFile()).redirectErrorStream(true);
        builder.environment().put("BALSA_ENDPOINTS", url);
        return builder;
    }
}
