package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import io.balsa.tls.TestAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** {@code status}, {@code member list}, {@code doctor} and {@code /v1/cluster} agree about real servers. */
@Timeout(600)
@Tag("extended")
class HealthVerdictTest {
    private static final List<String> COMMANDS = List.of("status", "member list", "doctor");
    /** Reads only the first value, because {@code status} prints one per server. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final List<LocalNode> servers = new ArrayList<>();

    @TempDir
    Path directory;

    private record Run(int exit, String output) {}

    @AfterEach
    void stop() {
        servers.forEach(LocalNode::kill);
    }

    /** Returns the server's URL without TLS. */
    private String start(String id, int raftPort, String... more) throws Exception {
        LocalNode node = new LocalNode(directory.resolve("server-" + servers.size()), id);
        servers.add(node);
        node.start(arguments("--raft=127.0.0.1:" + raftPort, List.of(more)));
        return node.url;
    }

    private static String[] arguments(String words, List<String> next, String... last) {
        return Stream.of(List.of(words.split(" ")), next, List.of(last))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private static Run balsa(String command, String endpoints, String... more) {
        String[] arguments = arguments(command, List.of("--endpoints", endpoints, "--timeout", "1m"), more);
        StringWriter output = new StringWriter();
        int exit = Balsa.commandLine(Map.of("doctor", DoctorCommand.class), arguments)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments);
        return new Run(exit, output.toString());
    }

    private static void expect(Run run, int exit, String... texts) {
        assertThat(run.output()).contains(texts);
        assertThat(run.exit()).as(run.output()).isEqualTo(exit);
    }

    private static JsonNode cluster(String url) throws IOException {
        try (InputStream in = URI.create(url + "/v1/cluster").toURL().openStream()) {
            return JSON.readTree(in);
        }
    }

    private static String verdict(JsonNode json) {
        return json.path("health").asString() + " " + json.path("currentFailureTolerance") + " "
                + json.path("healthSummary").asString();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(assertion);
    }

    private static void awaitEverywhere(String expected, String... urls) {
        for (String url : urls) {
            eventually(() -> assertThat(verdict(cluster(url))).isEqualTo(expected));
            for (String command : COMMANDS) {
                eventually(() -> {
                    JsonNode json =
                            JSON.readTree(balsa(command, url, "-o", "json").output());
                    assertThat(verdict(command.equals("status") ? json.path("cluster") : json))
                            .as(command)
                            .isEqualTo(expected);
                });
            }
        }
    }

    @Test
    void everyServerReportsLowerFailureToleranceWhenMembersAreDown() throws Exception {
        int[] raft = {Ports.free(), Ports.free(), Ports.free()};
        String peers = "--peers=n1=127.0.0.1:" + raft[0] + ",n2=127.0.0.1:" + raft[1] + ",n3=127.0.0.1:" + raft[2];
        String n1 = start("n1", raft[0], peers);
        expect(balsa("status", n1), 4, "unavailable: n1 is not a member of a cluster yet.");
        String n2 = start("n2", raft[1], peers);
        start("n3", raft[2], peers);
        awaitEverywhere("healthy 1 All 3 servers are up. The cluster can tolerate 1 voter failure.", n1);
        for (String url : List.of(n1, n2)) { // At least one is a follower.
            eventually(() -> assertThat(JSON.readTree(
                                    balsa("member list", url, "-o", "json").output())
                            .findValuesAsString("lag"))
                    .containsExactly("0", "0", "0"));
        }

        servers.get(2).kill();
        assertThat(cluster(n1).path("currentFailureTolerance").asInt(-1)).isZero();
        awaitEverywhere("degraded 0 n3 is down. The cluster can tolerate no more voter failures.", n1, n2);
        eventually(() -> expect(balsa("status", n1), 0, "down (connection refused)", "member-down: n3"));

        start("n3", raft[2], peers); // With an empty directory.
        awaitEverywhere("healthy 1 All 3 servers are up. The cluster can tolerate 1 voter failure.", n2);

        servers.get(3).kill();
        servers.get(1).kill();
        awaitEverywhere("unavailable 0 There is no leader. Voters up: 1 of 3; needed: 2.", n1);
        expect(balsa("status", n1), 4, "no-leader");
    }

    @Test
    void cliWarnsAboutEndpointsOfAnotherClusterOrOfANonMember() throws Exception {
        String n1 = start("n1", Ports.free());
        String n2 = start("n2", Ports.free());
        for (String url : List.of(n1, n2)) {
            eventually(() -> assertThat(verdict(cluster(url))).startsWith("healthy"));
        }
        assertThat(cluster(n1).path("clusterId")).isEqualTo(cluster(n2).path("clusterId"));
        for (String command : COMMANDS) {
            expect(
                    balsa(command, n1 + "," + n2),
                    command.equals("doctor") ? 1 : 4,
                    "two-clusters",
                    "2 separate clusters",
                    n1,
                    n2);
        }
        expect(balsa("doctor", n1 + "/," + n1.replace("127.0.0.1", "localhost")), 0, "Nothing is wrong.");
        expect(balsa("doctor", n1 + "," + start("n3", Ports.free(), "--join")), 1, "not-a-member: n3");
        servers.get(1).kill();
        expect(balsa("doctor", n1 + "," + n2), 4, "unknown: ", "not-checked: " + n2 + ": connection refused");
    }

    @Test
    @Tag("slow")
    void statusCommandShowsAllServersWhenOnlyOneEndpointIsReachable() throws Exception {
        int[] raft = {Ports.free(), Ports.free()};
        String peers = "--peers=n1=127.0.0.1:" + raft[0] + ",n2=127.0.0.1:" + raft[1];
        String n1 = start("n1", raft[0], peers, "--advertise-http=http://127.0.0.1:" + Ports.free());
        String n2 = start("n2", raft[1], peers, "--advertise-http=http://127.0.0.1:" + Ports.free());
        awaitEverywhere("healthy 0 All 2 servers are up. The cluster can tolerate no voter failures.", n1, n2);
        for (String url : List.of(n1, n2)) {
            eventually(() -> expect(
                    balsa("status", url),
                    0,
                    "  leader ",
                    "  follower ",
                    "up (connection refused)",
                    "url-silent: the cluster"));
        }
    }

    @Test
    @Tag("slow")
    void statusAndDoctorCommandsExplainTlsAndAuthenticationProblems() throws Exception {
        Instant now = Instant.now();
        new TestAuthority("ca")
                .issue("EC", now.minusSeconds(3_600), now.plus(Duration.ofDays(2)), "n1", "127.0.0.1")
                .write(directory, "n1");
        String secret = "0123456789abcdef".repeat(4);
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("operator"), secret), PosixFilePermissions.fromString("rw-------"));
        String plain = start(
                "n1",
                Ports.free(),
                "--auth",
                "--operator-token=" + file("operator"),
                "--tls-cert=" + file("n1.crt"),
                "--tls-key=" + file("n1.key"),
                "--tls-ca=" + file("ca.crt"));
        String url = plain.replace("http:", "https:");
        String ca = "--cacert=" + file("ca.crt");
        String operator = "--token-file=" + Files.writeString(directory.resolve("windows"), "\uFEFF" + secret + "\r\n");
        eventually(() -> expect(balsa("status", url, ca), 4, "401 unauthenticated", "--token-file"));
        eventually(() -> expect(balsa("status", url, ca, operator), 0, "healthy: ", "certificate-expires: n1"));
        expect(balsa("doctor", url, ca, operator), 1, "certificate-expires: n1", "1 finding");

        expect(balsa("status", url), 4, "not signed by a CA", "--cacert");
        assertThat(balsa("doctor", url).output()).contains("--cacert").doesNotContain("PKIX", "Start the servers");
        expect(balsa("status", url.replace("127.0.0.1", "localhost"), ca), 4, "certificate is not valid for localhost");
        expect(balsa("status", plain), 4, "https");

        for (String command : List.of("role set app --grant read:app/", "user set app --role app")) {
            assertThat(balsa(command, url, ca, operator).exit()).isZero();
        }
        assertThat(balsa("token new app", url, ca, operator, "--write", file("app"))
                        .exit())
                .isZero();
        for (String command : COMMANDS) {
            expect(
                    balsa(command, url, ca, "--token-file", file("app")),
                    4,
                    "could not check",
                    "403 forbidden",
                    "'view'");
        }

        assertThat(balsa("access off", url, ca, operator).exit()).isZero();
        expect(balsa("status", url, ca), 0, "authentication-off", "balsa access on");
        expect(balsa("doctor", url, ca), 1, "authentication-off", "balsa access on");
    }
}
