package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import io.balsa.tls.TestAuthority;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Executes the table in {@code docs/operating/configure.md}: every server setting against a real directory in every state. */
final class SettingsTableTest {
    private static final Set<String> NOT_SETTINGS = Set.of("--help", "--version", "--check", "--config");
    private static final String TOKEN = "0123456789abcdef".repeat(4);

    /** In the order of the table's columns. */
    private enum State {
        NEW,
        STANDALONE,
        MEMBER,
        REMOVED,
        RESTORED
    }

    @TempDir
    Path directory;

    private static List<String> settings() {
        return new CommandLine(new ServerCommand())
                .getCommandSpec().options().stream()
                        .filter(option -> !option.hidden())
                        .map(OptionSpec::longestName)
                        .filter(name -> !NOT_SETTINGS.contains(name))
                        .toList();
    }

    /** Returns the first word of each cell, by setting. */
    private static Map<String, List<String>> table() throws IOException {
        Map<String, List<String>> table = new LinkedHashMap<>();
        for (String line : Files.readAllLines(Path.of("../docs/operating/configure.md"))) {
            String[] cells = line.split(" \\| ", -1);
            if (cells.length == 1 + State.values().length) {
                List<String> effects = Stream.of(cells)
                        .skip(1)
                        .map(cell -> cell.split("\\W", -1)[0])
                        .toList();
                Pattern.compile("--[a-z-]+")
                        .matcher(cells[0])
                        .results()
                        .forEach(name -> table.put(name.group(), effects));
                if (cells[0].equals("| All other settings")) {
                    settings().forEach(name -> table.putIfAbsent(name, effects));
                }
            }
        }
        return table;
    }

    @Test
    void everyServerOptionIsInTheDocumentedSettingsTableAndHasASampleValue() throws IOException {
        List<String> settings = settings();
        assertThat(table().keySet())
                .as("rows of docs/operating/configure.md")
                .containsExactlyInAnyOrderElementsOf(settings);
        LocalNode node = new LocalNode(directory, "n1");
        for (String setting : settings) {
            assertThat(sample(setting, node)).isNotEmpty();
        }
    }

    /** Returns a value that differs from the node's own. */
    private String sample(String setting, LocalNode node) throws IOException {
        return switch (setting) {
            case "--id" -> "n7";
            case "--cluster-id", "--raft-tls-names", "--node-name", "--zone", "--allowed-hosts" -> "other";
            case "--peers" -> node.id + "=" + node.raft + ",n9=127.0.0.1:" + Ports.free();
            case "--join",
                    "--auth",
                    "--allow-unauthenticated",
                    "--tls-client-auth",
                    "--tls-client-login",
                    "--tls-optional",
                    "--read-leases" -> "true";
            case "--data-dir", "--audit-log", "--operator-token" -> file(setting.substring(2));
            case "--http", "--raft", "--advertise-raft" -> "127.0.0.1:" + Ports.free();
            case "--etcd-port" -> Integer.toString(Ports.free());
            case "--advertise-http", "--advertise-etcd" -> "http://127.0.0.1:" + Ports.free();
            case "--tls-cert", "--raft-tls-cert" -> file("copy/other.crt");
            case "--tls-key", "--raft-tls-key" -> file("copy/other.key");
            case "--tls-ca", "--raft-tls-ca" -> file("copy/ca.crt");
            case "--etcd-token-seconds" -> "30";
            case "--log-format" -> "json";
            case "--preset" -> "wan";
            case "--election-ms" -> "700-900";
            case "--scrub" -> "never";
            case "--log-map-gb", "--state-map-gb", "--min-free-mb", "--watch-mb", "--write-buffer-mb" -> "2";
            case "--heartbeat-ms", "--quota-mb", "--leader-priority", "--slow-commit-ms", "--snapshot-mb-per-s" -> "70";
            case "--compact-entries", "--compact-mb", "--compact-minutes", "--compact-tail" -> "80";
            case "--max-connections",
                    "--client-connections",
                    "--client-requests-per-s",
                    "--client-mb-per-s",
                    "--client-idle-s" -> "90";
            default -> throw new AssertionError("add a sample value for " + setting);
        };
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private List<String> tlsOptions() {
        return Stream.of("--tls-", "--raft-tls-")
                .flatMap(prefix -> Stream.of(
                        prefix + "cert=" + file("other.crt"),
                        prefix + "key=" + file("other.key"),
                        prefix + "ca=" + file("ca.crt")))
                .toList();
    }

    @Test
    @Tag("slow")
    void everyServerOptionBehavesAsDocumentedForEveryDataDirectoryState() throws Exception {
        TestAuthority.Issued issued = new TestAuthority("ca").issue("other", "127.0.0.1");
        issued.write(directory, "other");
        issued.write(Files.createDirectory(directory.resolve("copy")), "other");
        Files.move(
                Files.writeString(Files.createTempFile(directory, "", ""), TOKEN), directory.resolve("operator-token"));
        try (LocalNode fresh = new LocalNode(directory, "n4");
                LocalNode alone = new LocalNode(directory, "n5");
                LocalNode restored = new LocalNode(directory, "n6")) {
            assertColumn(State.NEW, fresh);
            alone.start();
            alone.balsa("put", "a", "1");
            alone.balsa("role", "set", "app", "--grant", "read:app/");
            alone.balsa("user", "set", "app", "--role", "app");
            alone.balsa("backup", file("backup"));
            alone.stop();
            assertColumn(State.STANDALONE, alone);
            LocalNode.Run restore = LocalNode.run(
                    Balsa.forSingleCommand(new RestoreCommand()),
                    file("backup"),
                    "--id=n6",
                    "--data-dir=" + restored.data,
                    "--raft=" + restored.raft);
            assertThat(restore.exit()).as(restore.output()).isZero();
            assertColumn(State.RESTORED, restored);
        }
        assertMemberAndRemoved();
    }

    private void assertMemberAndRemoved() throws Exception {
        try (LocalNode first = new LocalNode(directory, "n1");
                LocalNode second = new LocalNode(directory, "n2");
                LocalNode third = new LocalNode(directory, "n3")) {
            String peers = LocalNode.peers(first, second, third);
            // n2 never calls an election, so that n1 leads when it is restarted with --auth.
            String passive = "--election-ms=600000-700000";
            first.start(peers);
            second.start(peers, passive);
            third.start(peers, passive);
            first.balsa("put", "a", "1");
            third.balsa("get", "a");
            first.balsa("member", "remove", "n3");
            second.awaitVoters(2);
            third.stop();
            assertColumn(State.REMOVED, third);
            second.stop();
            first.stop();
            assertThat(second.start(peers, passive))
                    .contains("[INFO] --peers: lists [n1, n2, n3], but the members are [n1, n2]");
            assertColumn(State.MEMBER, first);
        }
    }

    private void assertColumn(State state, LocalNode node) throws Exception {
        for (Map.Entry<String, List<String>> row : table().entrySet()) {
            assertCell(
                    node,
                    row.getKey(),
                    state,
                    row.getValue().get(List.of(State.values()).indexOf(state)));
        }
        assertRunsWithChangedSettings(state, node);
    }

    private void assertCell(LocalNode node, String setting, State state, String effect) throws Exception {
        List<String> needed = setting.contains("tls")
                ? tlsOptions()
                : switch (setting) {
                    case "--operator-token" -> List.of("--auth");
                    case "--advertise-etcd", "--etcd-token-seconds" -> List.of("--etcd-port=0");
                    default -> List.of();
                };
        List<String> base = new ArrayList<>(needed);
        if (needsJoin(state) && !setting.matches("--peers|--join")) {
            base.add("--join");
        }
        List<String> changed = new ArrayList<>(base);
        changed.removeIf(option -> option.startsWith(setting + "="));
        changed.add(setting + "=" + sample(setting, node));
        if (setting.equals("--operator-token")) {
            changed.add("--tls-optional"); // The other members lack the token.
        }
        String[] options = changed.toArray(String[]::new);
        LocalNode.Run check = node.check(options);
        String cell = setting + " on " + state + ": " + check.output();
        assertThat(check.exit()).as(cell).isEqualTo(effect.equals("error") ? 4 : 0);
        if (effect.equals("applies")) {
            assertThat(check.output()).as(cell).doesNotContain(setting);
            if (setting.equals("--log-format")) { // It configures the process, not the server.
                assertThat(node.check(base.toArray(String[]::new)).exit())
                        .as("back to text")
                        .isZero();
            } else {
                assertThat(node.config(options))
                        .as(cell)
                        .usingRecursiveComparison()
                        .isNotEqualTo(node.config(base.toArray(String[]::new)));
            }
            return;
        }
        if (state == State.REMOVED && effect.equals("warning")) { // It learns of its removal from the other servers.
            String removed = "[WARN] " + node.id + " was removed";
            assertThat(node.startUntilLogged(removed, options).lines())
                    .as(cell)
                    .anyMatch(line -> line.startsWith(removed) && line.contains(setting));
            node.stop();
            return;
        }
        assertThat(check.output()).as(cell).contains(effect + ": ", setting);
        if (effect.equals("error")) {
            assertThatThrownBy(() -> node.start(options), "%s", cell).hasMessageContaining(setting);
        } else {
            String level = effect.equals("note") ? "[INFO]" : "[WARN]";
            assertThat(node.start(options).lines())
                    .as(cell)
                    .anyMatch(line -> line.startsWith(level) && line.contains(setting));
            node.stop();
        }
    }

    /** The directory of the removed server still lists it as a member. */
    private static boolean needsJoin(State state) {
        return state == State.MEMBER || state == State.REMOVED;
    }

    /** Observes the settings that stored data could override. */
    private void assertRunsWithChangedSettings(State state, LocalNode node) throws Exception {
        Path audit = directory.resolve(state + ".audit");
        node.start(
                "--quota-mb=1",
                "--auth",
                "--operator-token=" + file("operator-token"),
                "--tls-optional",
                "--audit-log=" + audit,
                "--join=" + needsJoin(state));
        if (state != State.REMOVED) {
            await("authentication on " + state)
                    .atMost(LocalNode.WAIT_MAX)
                    .until(() -> get(node, "/v1/kv/a").getResponseCode() == 401);
            assertThat(node.balsa("user", "list", "--token-file=" + file("operator-token")))
                    .contains("operator");
            await().atMost(LocalNode.WAIT_MAX).until(() -> Files.exists(audit));
        }
        HttpURLConnection metrics = get(node, "/metrics");
        metrics.setRequestProperty("Authorization", "Bearer " + TOKEN);
        assertThat(new String(metrics.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("balsa_store_quota_bytes 1048576");
        node.stop();
    }

    private static HttpURLConnection get(LocalNode node, String path) throws IOException {
        return (HttpURLConnection)
                URI.create("http://" + node.http + path).toURL().openConnection();
    }
}
