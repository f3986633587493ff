package io.balsa.advice;

import static io.balsa.advice.Operator.STEADY;
import static io.balsa.advice.Operator.awaitFinding;
import static io.balsa.advice.Operator.balsa;
import static io.balsa.advice.Operator.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.advice.Operator.ReportedFinding;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice about certificates, authentication, history, backups and files. */
@Tag("slow")
@Timeout(600)
final class ServerAdviceTest {
    private static final String CERT = "balsa cert";

    @RegisterExtension
    private final Operator operator = new Operator();

    @TempDir
    Path directory;

    /** Returns a spelling of the server's loopback address that {@code doctor} takes for a network address. */
    private static String exposed(String scheme, LocalNode node) {
        return "--endpoints=" + scheme + "://" + node.http.replace("127.0.0.1", "[::ffff:127.0.0.1]");
    }

    private void enableTls(LocalNode node) throws IOException {
        Files.write(
                node.file,
                List.of(
                        "tls-cert = " + directory.resolve(node.id + ".pem"),
                        "tls-key = " + directory.resolve(node.id + "-key.pem"),
                        "tls-ca = " + directory.resolve("ca.pem")),
                StandardOpenOption.APPEND);
    }

    @Test
    @Follows({
        "ClusterCheck: balsa cert",
        "ServerChecks: balsa cert",
        "StartupCheck: balsa cert",
        "StartupCheck: balsa cert",
        "Survey: balsa cert"
    })
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.2")
    void certificatesAreCreatedRenewedAndMovedToANewAddress() throws Exception {
        String dir = "--dir=" + directory;
        String ca = "--cacert=" + directory.resolve("ca.pem");
        LocalNode n1 = operator.cluster(directory, 1).get(0);
        ReportedFinding plain = awaitFinding("plain-text", CERT, exposed("http", n1));
        operator.follow(plain.command(CERT).with("ID=HOST", "n1=127.0.0.1"), dir);
        n1.stop();
        enableTls(n1);
        n1.start(STEADY, LocalNode.peers(n1));
        new ReportedFinding(plain.finding(), List.of(exposed("https", n1), ca)).awaitGone();

        String cluster = "--endpoints=https://" + n1.http;
        LocalNode n2 = operator.node(directory, "n2");
        String moved = "--http=127.0.0.2:" + Ports.free();
        balsa("cert n2=10.0.0.4 --days 2", dir);
        enableTls(n2);
        assertThat(n2.start(STEADY, "--join", moved)).contains("[WARN] --tls-cert", "balsa cert --renew n2=127.0.0.2");
        balsa("member add n2=" + n2.raft, cluster, ca);

        String[] machine = {"--config=" + n2.file, "--", moved};
        followBoth(
                awaitFinding("certificate-expires", CERT, cluster, ca),
                awaitFinding("certificate-expires", CERT, machine),
                dir);
        followBoth(awaitFinding("url-silent", CERT, cluster, ca), awaitFinding("certificate-host", CERT, machine), dir);
        balsa("status", moved.replace("--http=", "--endpoints=https://"), ca);
    }

    /** Follows two findings with the same cause, which must print the same command. */
    private void followBoth(ReportedFinding inCluster, ReportedFinding onMachine, String context) throws Exception {
        operator.follow(inCluster.command(CERT), context);
        inCluster.awaitGone();
        onMachine.awaitGone();
        assertThat(onMachine.command(CERT)).isEqualTo(inCluster.command(CERT));
        operator.follow(onMachine.command(CERT), context);
    }

    @Test
    @Follows({
        "Doctor: balsa backup",
        "HistoryCheck: balsa history on",
        "DiskCheck: chmod",
        "ClusterCheck: balsa access on",
        "ServerChecks: balsa access on"
    })
    void singleServerGetsBackupsMoreHistoryAndAuthentication() throws Exception {
        LocalNode n1 = operator.cluster(directory, 1).get(0);
        ReportedFinding backup = awaitFinding(
                "old-backup", "balsa backup", "--backups=" + Files.createDirectory(directory.resolve("backups")));
        operator.follow(backup.command("balsa backup"), endpoints(n1));
        backup.awaitGone();

        balsa("history on --max-mb 1", endpoints(n1));
        for (int i = 0; i < 24; i++) {
            balsa("put large " + "v".repeat(50_000) + i, endpoints(n1));
        }
        ReportedFinding history = awaitFinding("short-history", "balsa history", endpoints(n1));
        operator.follow(history.command("balsa history"), endpoints(n1));
        history.awaitGone();

        for (Path each : List.of(n1.data, n1.data.resolve("state"))) {
            Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        ReportedFinding readable = awaitFinding("data-readable", "chmod", "--data-dir=" + n1.data);
        operator.follow(readable.command("chmod"));
        readable.awaitGone();

        ReportedFinding open = awaitFinding("open-access", "balsa access on", exposed("http", n1));
        String token = enableAuthentication(open, n1);
        new ReportedFinding(open.finding(), List.of(exposed("http", n1), token)).awaitGone();

        n1.stop();
        n1.start(STEADY, "--auth");
        balsa("access off", endpoints(n1), token);
        ReportedFinding overridden = awaitFinding("authentication-off", "balsa access on", endpoints(n1));
        new ReportedFinding(overridden.finding(), List.of(endpoints(n1), enableAuthentication(overridden, n1)))
                .awaitGone();
    }

    /** Returns the option that passes the printed operator token. */
    private String enableAuthentication(ReportedFinding seen, LocalNode node) throws Exception {
        String output = operator.follow(seen.command("balsa access on"), endpoints(node));
        String token = output.lines().findFirst().orElseThrow();
        return "--token-file=" + Files.writeString(Files.createTempFile(directory, "operator", ""), token);
    }

    @Test
    @Follows({"DiskCheck: chown", "ServiceUserCheck: chown"})
    void filesOfRootAreHandedToTheServiceUser() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can change the owner of a file");
        UserPrincipal user =
                directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
        LocalNode n1 = operator.cluster(directory, 1).get(0);
        n1.stop();
        Files.setOwner(n1.data, user);
        ReportedFinding mixed = awaitFinding("mixed-owners", "chown", "--data-dir=" + n1.data);
        operator.follow(mixed.command("chown"));
        mixed.awaitGone();

        Path token = Files.writeString(Files.createTempFile(directory, "operator", ""), "long".repeat(8));
        ReportedFinding unreadable =
                awaitFinding("unusable-file", "chown", "--config=" + n1.file, "--", "--operator-token=" + token);
        operator.follow(unreadable.command("chown"));
        unreadable.awaitGone();
    }
}
