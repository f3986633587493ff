package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.storage.Store;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.IncompleteMarker;
import io.balsa.testkit.LocalNode;
import io.balsa.tls.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A start, {@code --check} and {@code doctor --config} agree. */
final class StartupCheckTest {
    private static final TestAuthority CA = new TestAuthority("ca");
    private static final NodeId N1 = new NodeId(1);

    @TempDir
    Path directory;

    private LocalNode node;

    @BeforeEach
    void create() throws IOException {
        node = new LocalNode(directory, "n1");
    }

    @AfterEach
    void stop() {
        node.stop();
    }

    private void assertRejected(String finding, String cause, String... options) throws IOException {
        List<String> before = files();
        LocalNode.Run check = node.check(options);
        assertThat(check.output()).contains(cause).doesNotContain("configuration is valid");
        assertThat(check.exit()).isEqualTo(4);
        assertThatThrownBy(() -> node.start(options))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(cause);
        assertThat(new DoctorCommand()
                        .plan(Stream.concat(Stream.of("--config=" + node.file), Stream.of(options))
                                .toList())
                        .findings())
                .anyMatch(found -> found.name().equals(finding) && found.what().contains(cause));
        assertThat(files()).isEqualTo(before);
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.sorted()
                    .map(Path::toFile)
                    .map(file -> file + " " + file.length() + " " + file.lastModified())
                    .toList();
        }
    }

    private String[] tls(String certificate, String key) {
        return new String[] {
            "--tls-cert=" + directory.resolve(certificate + ".crt"),
            "--tls-key=" + directory.resolve(key + ".key"),
            "--tls-ca=" + directory.resolve("ca.crt")
        };
    }

    private void issue(String name, int daysLeft) throws IOException {
        Instant end = Instant.now().plus(Duration.ofDays(daysLeft));
        CA.issue("EC", end.minus(Duration.ofDays(30)), end, name, "127.0.0.1").write(directory, name);
    }

    @Test
    void rejectsUnusableCertificates() throws IOException {
        new TestAuthority("other").issue("foreign").write(directory, "foreign");
        CA.issueToClient("client").write(directory, "client");
        issue("good", 9);
        issue("old", -1);
        assertThat(node.check(tls("good", "good")).exit()).isZero();
        assertRejected("unusable-file", "missing.crt", tls("missing", "good"));
        assertRejected("unusable-file", "is not the key", tls("good", "old"));
        assertRejected("unusable-file", "expired", tls("old", "old"));
        assertRejected("unusable-file", "by the other servers", tls("foreign", "foreign"));
        assertRejected("unusable-file", "by the other servers", tls("client", "client"));
        Files.setPosixFilePermissions(directory.resolve("good.key"), PosixFilePermissions.fromString("rw-r--r--"));
        assertRejected("unusable-file", "chmod o-rwx", tls("good", "good"));
    }

    @Test
    void warnsAboutAWriteBufferThatExceedsTheDirectMemory() throws IOException {
        LocalNode.Run check = node.check("--write-buffer-mb=4096", "--log-map-gb=64", "--state-map-gb=64");
        assertThat(check.output()).contains("warning: --write-buffer-mb", "MaxDirectMemorySize");
        assertThat(check.exit()).isZero();
        assertThat(node.check("--write-buffer-mb=64").output()).doesNotContain("--write-buffer-mb");
    }

    @Test
    void warnsAboutACertificateThatExpiresSoon() throws IOException {
        issue("n1", 2);
        assertThat(node.check(tls("n1", "n1")).output()).contains("warning: --tls-cert", "configuration is valid");
        LocalNode.Run doctor = node.doctor(tls("n1", "n1"));
        assertThat(doctor.output()).containsOnlyOnce("certificate-expires");
        assertThat(doctor.exit()).isEqualTo(1);
        issue("n2", 9);
        assertThat(node.check(tls("n2", "n2")).output()).doesNotContain("--tls-cert");
    }

    @ParameterizedTest
    @CsvSource({
        "--advertise-http=https://10.0.0.4:8081,",
        "--advertise-http=https://DB1.example.org,",
        "--advertise-http=https://a.pods.example.org:8081/,",
        "--advertise-http=https://[::ffff:10.0.0.4]:8081,",
        "--advertise-http=https://10.0.0.14:8081, n1=10.0.0.14",
        "--advertise-http=https://[fd00::4]:8081, n1=[fd00::4]",
        "--advertise-http=https://a.b.pods.example.org, n1=a.b.pods.example.org",
        "--advertise-http=https://pods.example.org, n1=pods.example.org",
        "--advertise-http=https://n1, n1=n1",
        "--advertise-http=https://10.0.0.4 --etcd-port=0 --advertise-etcd=https://etcd:2379, 'n1=10.0.0.4,etcd'",
        "--tls-optional,"
    })
    void warnsUnlessTheCertificateCoversTheAdvertisedHosts(String options, @Nullable String renewal)
            throws IOException {
        CA.issue("n1", "10.0.0.4", "db1.example.org", "*.pods.example.org").write(directory, "n1");
        String output = node.check(Stream.concat(Stream.of(tls("n1", "n1")), Stream.of(options.split(" ")))
                        .toArray(String[]::new))
                .output();
        assertThat(output).contains("configuration is valid");
        if (renewal == null) {
            assertThat(output).doesNotContain("--tls-cert");
        } else {
            assertThat(output).containsOnlyOnce("warning: --tls-cert").contains("'balsa cert --renew " + renewal + "'");
        }
    }

    @Test
    void commonNameCountsAsAHostOnlyInACertificateWithoutHostNames() throws IOException {
        CA.issue("db1", "10.0.0.4").write(directory, "n1");
        assertThat(node.check(Map.of("BALSA_SERVER_ADVERTISE_HTTP", "https://db1"), tls("n1", "n1"))
                        .output())
                .doesNotContain("--tls-cert");
    }

    @Test
    void clientCertificatesAreNotEnforcedWhileTlsIsOptional() throws IOException {
        issue("n1", 9);
        Map<String, String> both = Map.of("BALSA_SERVER_TLS_OPTIONAL", "yes", "BALSA_SERVER_TLS_CLIENT_AUTH", "yes");
        assertThat(node.check(both, tls("n1", "n1")).output()).contains("warning: --tls-client-auth");
    }

    @Test
    void rejectsUnusableOperatorTokens() throws IOException {
        Path token = Files.writeString(Files.createTempFile(directory, "token", ""), "short");
        assertRejected("unusable-file", "at least 32", "--auth", "--operator-token=" + token);
        assertRejected("unusable-file", "does not exist", "--auth", "--operator-token=" + token + ".missing");
        Files.writeString(token, "long".repeat(8));
        assertThat(node.check("--operator-token=" + token).output()).contains("add --auth", "configuration is valid");
    }

    @Test
    void rejectsUnusableDataDirectories() throws IOException {
        DataDirectory.open(node.data, "home", N1).close();
        assertRejected("wrong-directory", "belongs to node n1", "--id=n2");
        assertRejected("wrong-directory", "belongs to cluster 'home'", "--cluster-id=away");
        assertRejected("data-not-writable", "is not a directory", "--data-dir=" + node.file.resolve("data"));
        IncompleteMarker.RESTORE.set(node.data);
        assertRejected("wrong-directory", "has not finished");
    }

    @Test
    void rejectsPortsThatAreInUse() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertRejected("port-taken", "cannot listen for clients", "--http=127.0.0.1:" + other.getLocalPort());
        }
        assertRejected("port-taken", "the same port", "--http=" + node.raft);
    }

    @Test
    void checkOptionValidatesTheConfigurationWhileTheServerIsRunning() throws Exception {
        assertThat(node.check().exit()).isZero();
        assertThat(node.data).doesNotExist();
        node.start();
        assertThat(node.check().output().lines()).containsExactly("the configuration is valid: " + node.file);
        assertThat(node.check("--join").exit()).isEqualTo(4);
        node.stop();
        assertRejected(
                "standalone-directory",
                "[n2] were never its members",
                LocalNode.peers(node, new LocalNode(directory, "n2")));
    }

    @ParameterizedTest
    @CsvSource({
        "--compact-tail, 100001",
        "--client-connections, 20001",
        "--advertise-http, localhost:8081",
        "--audit-log, .",
        "--peers, n1=127.0.0.1:1"
    })
    void checkWarnsAboutAnOptionValueThatWouldHaveNoEffect(String option, String value) {
        assertThat(node.check(option, value).output()).contains("warning: " + option + ": ", "configuration is valid");
    }

    @Test
    void aMisspelledVariableGivesAWarning() {
        assertThat(node.check(Map.of("BALSA_SERVER_PEER", "x", "BALSA_SERVER_SCRUB", "never"))
                        .output())
                .containsOnlyOnce("warning")
                .contains("Did you mean BALSA_SERVER_PEERS?");
    }

    @Test
    void checkAcceptsAPeersOptionThatListsLearnersOrRemovedMembers() throws IOException {
        String peers = LocalNode.peers(node, new LocalNode(directory, "n2"));
        Member self = new Member(N1, Member.Role.VOTER, "d1", node.raft);
        Member learner = new Member(new NodeId(2), Member.Role.JOINING, "d2", "h:2");
        try (DataDirectory data = DataDirectory.open(node.data, "home", N1)) {
            data.storeInitialMembership(new Membership(0, "home", List.of(self)), false);
            data.recordVoters(new Membership(1, "home", List.of(self, learner)));
            assertThat(node.check(peers).output()).startsWith("the configuration is valid");
            data.recordVoters(Membership.of(N1));
            assertThat(node.check(peers).output()).contains("warning: --peers", "configuration is valid");
            data.recordVoters(Membership.of(learner.id()));
            assertThat(node.check(peers).output()).contains("n1 was removed", "configuration is valid");
            data.resetForNewCluster("recovered");
            assertThat(node.check(peers).exit()).isEqualTo(4);
        }
    }

    @Test
    void lastVoterThatHadJoinedDoesNotBootstrapAClusterWithoutJoinFlag() throws Exception {
        try (Store store = Store.openNew(node.data, "home", N1)) {
            store.directory().recordVoters(Membership.of(N1));
        }
        node.start();
        assertThat(DataDirectory.inspect(node.data, "home", N1).founders()).isEmpty();
    }

    @Test
    void aStandaloneServerRecordsItsNewAddressBeforeItServesClients() throws Exception {
        node.start("--raft=127.0.0.1:0");
        node.stop();

        assertThat(node.start()).containsSubsequence("n1 has moved from", " to " + node.raft, "serves HTTP");
        assertThat(node.balsa("member", "list", "--output=json")).contains(node.raft);
    }

    @Test
    @Tag("slow")
    void printedInstructionsTurnAStandaloneServerIntoAClusterWithoutDataLoss() throws Exception {
        try (LocalNode second = new LocalNode(directory, "n2");
                LocalNode third = new LocalNode(directory, "n3")) {
            String peers = LocalNode.peers(node, second, third);
            for (LocalNode each : List.of(node, second, third)) {
                each.start("--raft=127.0.0.1:0"); // As in the package, not yet its address in the cluster.
                each.balsa("put", "owner", "data of " + each.id);
                each.stop();
                assertThatThrownBy(() -> each.start(peers)).hasMessageContaining("never its members");
            }
            String steps = node.check(peers).output();
            assertThat(steps).contains("Start n1 without --peers", "[n2, n3] with empty data directories and --join");
            node.start();
            for (LocalNode each : List.of(second, third)) {
                Files.move(each.data, directory.resolve(each.id + ".standalone"));
                each.start("--join");
            }
            runAll(steps, "balsa member add");
            node.stop();
            node.start("--join");
            runAll(steps, "balsa member promote");
            node.awaitVoters(3);
            assertThat(node.balsa("member", "list", "--output=json")).contains(node.raft);
            node.stop();
            assertThat(node.start(peers)).doesNotContain("--peers");
            assertThat(third.balsa("get", "owner", "--output=json")).contains("data of n1");
        }
    }

    private void runAll(String steps, String start) {
        int from = steps.indexOf(start);
        for (String command : steps.substring(from, steps.indexOf('\'', from)).split(" && ", -1)) {
            node.balsa(command.substring("balsa ".length()).split(" ", -1));
        }
    }

    @Test
    void noClusterIsFormedOverAStoreOneLevelDown() throws Exception {
        node.start(LocalNode.SOLE_VOTER);
        node.stop();
        Path moved = Files.move(node.data, directory.resolve("moved"));
        Files.move(moved, Files.createDirectory(node.data).resolve("moved"));

        assertRejected("wrong-directory", "a store one level down");
        assertRejected(
                "wrong-directory", "a store one level down", LocalNode.peers(node, new LocalNode(directory, "n2")));
        assertThat(node.check("--join").output()).contains("configuration is valid");
    }
}
