package io.balsa.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Terminal;
import io.balsa.process.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code balsa status}, {@code elections}, {@code member} and {@code leader}. */
final class ClusterCommandsTest {
    private static final String MEMBERS = "{\"clusterId\":\"c\",\"leader\":\"n1\",\"leaderUrl\":null,\"term\":3,"
            + "\"membershipRevision\":8,\"failureTolerance\":0,\"members\":[{\"id\":\"n1\",\"role\":\"voter\","
            + "\"raftAddress\":\"h:1\",\"httpUrl\":\"http://h:2\",\"isLeader\":true,\"lag\":0,\"health\":\"up\"},{\"id\":\"n4\",\"role\":\"learner\","
            + "\"raftAddress\":\"h:4\",\"httpUrl\":null,\"isLeader\":false,\"lag\":12}],"
            + "\"health\":\"unknown\",\"healthSummary\":\"n4 could not be checked.\"}";

    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @BeforeEach
    void scriptStatus() {
        terminal.scriptStatus();
    }

    /** Returns the output above the health verdict. */
    private String table() {
        return terminal.out().substring(0, terminal.out().indexOf("\n\n"));
    }

    @Test
    void statusReportsTheTimeoutOfAnUnresponsiveServer() throws IOException {
        try (ServerSocket hung = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String url = "http://127.0.0.1:" + hung.getLocalPort();
            long start = System.nanoTime();
            assertThat(terminal.execute("status", "--endpoints", url, "--timeout", "2500ms"))
                    .isEqualTo(4);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(2_500));
            assertThat(table()).contains("timed out after 2500 ms");
        }
    }

    @Test
    void statusExitsWithFourWhenTheResponseIsNotFromABalsaServer() {
        terminal.respond(200, "<html>It works!</html>");
        assertThat(terminal.run("status")).isEqualTo(4);
        assertThat(table()).contains("HTTP 200, but the response is not from a Balsa server");
    }

    @Test
    void statusShowsServersThatCannotBeReachedAndFindsTheLeaderAmongTheOthers() throws IOException {
        String dead = "http://127.0.0.1:" + Ports.free();
        String members =
                "{\"role\":\"leader\",\"id\":\"n1\",\"leader\":\"n1\",\"term\":3,\"revision\":9,\"commitIndex\":12,"
                        + "\"lastApplied\":11,\"version\":\"0.1\",\"failureTolerance\":1,\"health\":\"healthy\",\"membershipRevision\":0,\"members\":["
                        + "{\"id\":\"n1\",\"role\":\"voter\",\"httpUrl\":\""
                        + terminal.url() + "\"},{\"id\":\"n2\",\"role\":\"voter\",\"httpUrl\":\"" + dead + "\"}]}";
        terminal.respond(200, members);
        assertThat(terminal.run("status")).isZero();
        assertThat(table())
                .hasLineCount(3)
                .contains("unreachable", "connection refused")
                .contains(dead);
        terminal.clear();
        assertThat(terminal.run("status", "-o", "json")).isZero();
        assertThat(terminal.out()).contains("{\"url\":\"" + dead + "\",\"reachable\":false,");
        terminal.clear();
        assertThat(terminal.execute("status", "--endpoints", dead)).isEqualTo(4);
        assertThat(table()).hasLineCount(2).contains("unreachable").contains(dead);
        terminal.clear();
        terminal.respondOnce(members.replace(dead, terminal.url() + "/"));
        terminal.respondOnce(members);
        terminal.respondOnce(members.replace("\"role\":\"leader\"", "\"role\":\"follower\""));
        assertThat(terminal.run("status")).isZero();
    }

    @Test
    void statusShowsEveryServerAndExitsWithFourWithoutALeader() {
        String base = "\"id\":\"n1\",\"leader\":null,\"term\":3,\"revision\":9,\"commitIndex\":12,\"lastApplied\":11,"
                + "\"version\":\"0.1\",\"failureTolerance\":0,\"membershipRevision\":0,"
                + "\"members\":[{\"id\":\"n1\",\"role\":\"voter\",\"httpUrl\":\"" + terminal.url()
                + "\"}]";
        terminal.respond(200, "{\"role\":\"leader\",\"health\":\"healthy\"," + base + "}");
        assertThat(terminal.run("status")).isZero();
        assertThat(table()).hasLineCount(2).contains("n1").contains("leader").contains(terminal.url());
        terminal.respond(200, "{\"role\":\"candidate\",\"health\":\"unavailable\"," + base + "}");
        assertThat(terminal.run("status")).isEqualTo(4);
        assertThat(terminal.run("status", "-o", "json")).isEqualTo(4);
        assertThat(terminal.out()).contains("\"role\":\"candidate\"");
    }

    @Test
    void electionsCommandPrintsSummariesAndVotesAndNamesUnreachableServers() {
        String told =
                "n2 took over from n1 in term 8: n1's process was paused for 412 ms; n3 voted for it; 187 ms alone.";
        String election = "\"term\":8,\"at\":\"2026-01-02T03:04:05Z\",\"trigger\":\"pause\",\"leader\":\"n2\","
                + "\"previousLeader\":\"n1\",\"leaderlessMillis\":187,\"durationMillis\":null,\"explanation\":\"" + told
                + "\"";
        String unreachable = "\"unreachable\":[{\"node\":\"n3\",\"reason\":\"connection refused\"}]";
        terminal.respond(200, "{\"elections\":[{" + election + "}]," + unreachable + "}");
        assertThat(terminal.run("elections", "--limit", "3")).isZero();
        assertThat(terminal.requests().toString()).contains("GET /v1/cluster/elections?limit=3");
        assertThat(terminal.out()).hasLineCount(2).contains("187 ms").contains(told);
        assertThat(terminal.err()).isEqualTo("balsa: n3 could not be queried: connection refused\n");
        terminal.clear();
        terminal.respond(
                200,
                "{" + election + ",\"nodes\":[{\"node\":\"n2\",\"votes\":[{\"candidate\":\"n2\",\"voter\":\"n3\","
                        + "\"preVote\":false,\"granted\":true,\"reason\":\"voted for it\"}]}],\"unreachable\":[]}");
        assertThat(terminal.run("elections", "8")).isZero();
        assertThat(terminal.out()).contains("n2    n2         n3     vote  yes      voted for it");
        terminal.clear();
        assertThat(terminal.run("elections", "8", "-o", "json")).isZero();
        assertThat(terminal.out()).hasLineCount(1).contains("\"voter\":\"n3\"").contains("\"leaderlessMillis\":187");
        terminal.problem(404, "not_found", "not_applied");
        assertThat(terminal.run("elections", "9")).isEqualTo(1);
    }

    @Test
    void electionsCommandReportsThatItsDefaultLimitWasReached() {
        String election = "{\"term\":8,\"at\":\"2026-01-02T03:04:05Z\",\"trigger\":\"pause\",\"explanation\":\"\"}";
        String elections = String.join(",", Collections.nCopies(20, election));
        terminal.respond(200, "{\"elections\":[" + elections + "],\"unreachable\":[]}");
        assertThat(terminal.run("elections", "--limit", "20")).isZero();
        assertThat(terminal.err()).isEmpty();
        assertThat(terminal.run("elections")).isZero();
        assertThat(terminal.err()).contains("latest 20 elections", "--limit");
    }

    @Test
    void removalThatLeavesTwoVotersWarns() {
        terminal.respond(200, MEMBERS);
        assertThat(terminal.run("member", "remove", "n3")).isZero();
        terminal.respond(200, MEMBERS.replace("learner", "voter"));
        assertThat(terminal.run("member", "add", "n5=127.0.0.1:5")).isZero();
        assertThat(terminal.out() + terminal.err()).doesNotContain("two voters");
        assertThat(terminal.run("member", "remove", "n3")).isZero();
        assertThat(terminal.err()).contains("with two voters, the cluster tolerates no failure");
        assertThat(terminal.out()).endsWith("revision 8\n");
    }

    @Test
    void membersAreShownAddedRemovedAndPromoted() {
        terminal.respond(200, MEMBERS);
        terminal.respondOnce("{\"id\":\"n1\",\"role\":\"leader\",\"leader\":\"n1\"}");
        assertThat(terminal.run("member", "list")).isZero();
        assertThat(terminal.out()).startsWith("""
                        SERVER  ROLE     LEADS  LAG  RAFT  URL         HEALTH
                        n1      voter    yes    0    h:1   http://h:2  up
                        n4      learner         12   h:4   -           unknown
                        revision 8

                        unknown: n4 could not be checked.
                        """);
        terminal.clear();
        assertThat(terminal.run("member", "add", "n4=h:4", "--learner", "--if-revision", "7", "-o", "json"))
                .isZero();
        assertThat(terminal.out())
                .startsWith("{\"membershipRevision\":8,\"failureTolerance\":0,\"leader\":\"n1\",\"members\":[");
        assertThat(terminal.run("member", "promote", "n4")).isZero();
        assertThat(terminal.run("member", "remove", "n4", "--if-revision", "0")).isZero();
        assertThat(terminal.run("member", "add", "n4")).isEqualTo(2);
        assertThat(terminal.run("member")).isEqualTo(2);
        assertThat(terminal.requests())
                .containsExactly(
                        "GET /v1/status ",
                        "GET /v1/cluster ",
                        "POST /v1/cluster/members {\"id\":\"n4\",\"raftAddress\":\"h:4\",\"promote\":false} If-Match=\"7\"",
                        "POST /v1/cluster/members/n4/promote ",
                        "DELETE /v1/cluster/members/n4  If-Match=\"0\"");
    }

    @Test
    void rejectedMembershipChangeSetsTheExitCode() {
        terminal.problem(409, "quorum_at_risk", "not_applied");
        assertThat(terminal.run("member", "remove", "n3")).isEqualTo(4);
        terminal.problem(412, "precondition_failed", "not_applied");
        assertThat(terminal.run("member", "remove", "n3", "--if-revision", "5")).isEqualTo(3);
        terminal.problem(422, "member_unusable", "not_applied");
        assertThat(terminal.run("member", "add", "n4=h:4")).isEqualTo(4);
    }

    @Test
    void leadershipIsTransferred() {
        terminal.respond(200, "{\"leader\":\"n2\",\"leaderUrl\":null,\"term\":4,\"failureTolerance\":1}");
        assertThat(terminal.run("leader", "transfer", "n2")).isZero();
        assertThat(terminal.out()).isEqualTo("n2 is the leader\n");
        terminal.clear();
        assertThat(terminal.run("leader", "transfer", "-o", "json")).isZero();
        assertThat(terminal.out()).isEqualTo("{\"leader\":\"n2\"}\n");
    }
}
