package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.Directories;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.HistoryCheck;
import io.balsa.testkit.compatibility.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data directories that released servers wrote, stopped and killed, open with everything in them: each has a file with what the
 * server that wrote it answers about them. Released backups are checked in the same way. History can then be turned on.
 */
final class ReleasedDataTest {
    @TempDir
    Path work;

    static Stream<Arguments> olderDirectories() throws IOException {
        return Stream.concat(
                older("stopped.zip").map(commit -> Arguments.of(commit, "stopped")),
                older("killed.zip").map(commit -> Arguments.of(commit, "killed")));
    }

    static Stream<String> olderReleasesWithBackups() throws IOException {
        return older("all.backup");
    }

    private static Stream<String> older(String file) throws IOException {
        return Releases.with(file).stream().filter(commit -> !commit.equals(Releases.NEWEST));
    }

    @Test
    @Tag("extended")
    void backupFromTheNewestReleaseIsRestored() throws Exception {
        backupFromAnEarlierReleaseIsRestored(Releases.NEWEST);
    }

    @Test
    void killedDirectoryFromTheNewestReleaseOpensWithAllItsData() throws Exception {
        dataDirectoryFromAnEarlierReleaseOpensWithAllItsData(Releases.NEWEST, "killed");
    }

    @Test
    @Tag("slow")
    void stoppedDirectoryFromTheNewestReleaseOpensWithAllItsData() throws Exception {
        dataDirectoryFromAnEarlierReleaseOpensWithAllItsData(Releases.NEWEST, "stopped");
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("olderReleasesWithBackups")
    void backupFromAnEarlierReleaseIsRestored(String commit) throws Exception {
        Path folder = Releases.folder(commit);
        // 3fc103a added a constant to the backup's revision. A minimum ahead of the clock makes today's predictable
        // too.
        String revision = Releases.RESTORED_REVISION;
        String recorded = Files.readString(folder.resolve("restored.http")).replace("1000000000025", revision);
        // Releases up to 0.9.0 removed the key with a TTL. Keeping it takes two revisions.
        if (recorded.contains("app/leased") && !recorded.contains("app/expiring")) {
            String next = "},{\"key\":\"app/fenced\"";
            recorded = recorded.replace(next, "},{\"key\":\"app/expiring\",\"value\":\"x\"" + next);
            revision = Long.toString(Long.parseLong(revision) - 2);
        }
        Path expected = Files.writeString(work.resolve("restored.http"), recorded);
        ServerProcess server = new Build("today", ServerProcess.java())
                .restore(folder.resolve("all.backup"), work, "--min-revision=" + revision);
        assertThat(missing(Exchange.read(expected), server, true)).isEmpty();
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("olderDirectories")
    void dataDirectoryFromAnEarlierReleaseOpensWithAllItsData(String commit, String name) throws Exception {
        Path packed = Releases.folder(commit).resolve(name + ".zip");
        List<Exchange> questions = Exchange.read(packed.resolveSibling(name + ".http"));
        Path data = work.resolve("data");
        Directories.unpack(packed, data);
        String id = name.equals("killed") ? "n2" : "n1";
        // A new address would add a log entry at an unpredictable moment.
        Matcher address = Pattern.compile("\"raftAddress\":\"([^\"]+)")
                .matcher(Files.readString(packed.resolveSibling(name + ".http")));
        assertThat(address.find()).isTrue();
        ServerProcess server = new Build("today", ServerProcess.java())
                .server(id, data, work.resolve("log"), "--advertise-raft=" + address.group(1));
        assertThat(missing(questions, server, false))
                .as("at the first start")
                .allMatch(ReleasedDataTest::isDueToUpgrade);
        // Now it is today's own directory, and its log has gone on.
        List<Exchange> aboutData = new ArrayList<>(questions);
        aboutData.removeIf(question -> question.requestLine().matches("GET /v1/(cluster|status)"));
        Path writes = packed.resolveSibling(name + "-writes.http");
        if (Files.exists(writes)) {
            aboutData.addAll(Exchange.read(writes));
        }
        assertThat(missing(aboutData, server, true)).as("at the second start").isEmpty();
    }

    /** Returns whether a difference results from the membership entries that raise the command version and assign a UUID. */
    private static boolean isDueToUpgrade(String difference) {
        Matcher changed = Pattern.compile(
                        "GET /v1/(?:cluster|status): .*\\b(\\w+) was \"?(\\d+)\"? and is \"?(\\d+)\"?")
                .matcher(difference);
        if (!changed.matches()) {
            return false;
        }
        long increase = Long.parseLong(changed.group(3)) - Long.parseLong(changed.group(2));
        return switch (changed.group(1)) {
            case "ETag", "membershipRevision", "commandVersion" -> increase > 0;
            case "lastLogIndex", "commitIndex", "lastApplied", "matchIndex" -> increase == 1 || increase == 2;
            default -> false;
        };
    }

    private static List<String> missing(List<Exchange> questions, ServerProcess server, boolean thenHistory)
            throws Exception {
        Build.start(server);
        List<String> missing = new ArrayList<>();
        try {
            Wait.until(
                    "the cluster has a UUID",
                    () -> Exchange.of("GET /version", "")
                            .sendTo(server)
                            .responseBody()
                            .contains("\"clusterUuid\":\""));
            List<Exchange> answers = Exchange.replay(questions, server);
            for (int i = 0; i < questions.size(); i++) {
                missing.addAll(questions.get(i).missingIn(answers.get(i)));
            }
            if (thenHistory) {
                // The first question carries the operator's token, if there is one.
                missing.addAll(HistoryCheck.run(
                        List.of(server), questions.get(0).headers().toArray(String[]::new)));
            }
        } finally {
            server.terminate();
        }
        return missing;
    }
}
