package io.balsa.cli.files.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.files.SharedServer;
import io.balsa.cli.plan.Markers;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes that need several transactions. */
@Tag("extended")
final class LargePushTest extends SharedServer {
    /** Has more directories than one transaction can mark. */
    private static final int FILES = 300;

    @TempDir
    Path host;

    private long good;

    @BeforeEach
    void pushFirstVersion() throws IOException {
        server.client.history().disable();
        server.client.history().enable();
        writeAll("1");
        push().exits(0);
        good = now();
        writeAll("2");
    }

    private void writeAll(String content) throws IOException {
        for (int i = 0; i < FILES; i++) {
            write((i % 2 == 0 ? "flat/" + i : "deep/" + i + "/file"), content);
        }
    }

    private Run push() {
        return server.start("push", directory, "--yes", "--keys-only", "--prune");
    }

    private static long now() {
        return server.client.history().pin().revision();
    }

    private static List<KeyValue> entries(String prefix, long revision) {
        return server.client
                .at(revision)
                .list(ListQuery.prefix(prefix).withPageSize(1_000))
                .toList();
    }

    private static Map<String, String> contents(List<KeyValue> entries) {
        return entries.stream().collect(Collectors.toMap(entry -> entry.key().toString(), KeyValue::valueText));
    }

    /** Asserts that, at each revision, a reader of any directory sees a marker, the first state or the last. */
    private static void assertNoReaderSawAMixSince(long start) {
        long end = now();
        assertThat(entries("p/", end)).noneMatch(entry -> Markers.isMarker(entry.key()));
        for (String prefix : List.of("p/", "p/flat/", "p/deep/", "p/deep/99/")) {
            for (long revision = start; revision <= end; revision++) {
                List<KeyValue> seen = entries(prefix, revision);
                if (seen.stream().noneMatch(entry -> Markers.isMarker(entry.key()))) {
                    assertThat(contents(seen))
                            .as("%s at %d", prefix, revision)
                            .isIn(contents(entries(prefix, start)), contents(entries(prefix, end)));
                }
            }
        }
    }

    /** Makes a push fail at its last file. */
    private Run interruptPush() throws IOException {
        return server.confirmAfter(() -> server.put("p/flat/98", "1"), "push", directory, "--keys-only")
                .exits(3)
                .prints("the push is incomplete");
    }

    /** Leaves an incomplete push of {@code p/flat} alone. */
    private void interruptPushOfSubdirectory() throws IOException {
        server.confirmAfter(() -> server.put("p/flat/98", "1"), "push", directory.resolve("flat"), "--prefix", "p/flat")
                .exits(3)
                .prints("the push is incomplete");
    }

    private static Map<String, String> stored() {
        return contents(entries("p/", now()));
    }

    @Test
    void readersSeeAllOfAPushOrNone() throws IOException {
        Files.delete(directory.resolve("flat/98"));
        Run pull = server.start(
                        "pull", host, "--watch", "--reload", "cat $BALSA_DIR/flat/* | tr -s 12 >>$BALSA_DIR/log")
                .prints("switched to revision " + good);
        Run push = server.start("push", directory, "--yes", "--prune", "-o", "json")
                .exits(0);
        assertThat(push.out())
                .endsWith("\"transactions\":" + (now() - good) + ",\"applied\":true,\"revision\":" + now()
                        + ",\"undoRevision\":" + good + "}\n");
        assertNoReaderSawAMixSince(good);
        pull.prints("switched to revision " + now() + " (299 files)");
        assertThat(host.resolve("log")).hasContent("12");
    }

    @Test
    void interruptedPushBlocksReadersUntilItIsRepeated() throws IOException {
        Run interrupted = interruptPush();
        for (String prefix : List.of("p", "p/flat", "p/deep/99")) {
            server.start("pull", host, "--prefix", prefix).exits(3).prints("a push or rollback of 'p/' is incomplete");
        }
        server.follow(interrupted, "push").exits(0);
        assertNoReaderSawAMixSince(good);
        assertThat(contents(entries("p/", now())).values()).hasSize(FILES).containsOnly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"push", "pull", "narrower push", "narrower rollback"})
    void everyCommandThatStopsPrintsTheRollbackOfAnInterruptedPush(String command) throws IOException {
        Run interrupted = interruptPush();
        Run stopped = switch (command) {
            case "push" -> interrupted;
            case "pull" -> server.start("pull", host).exits(3);
            case "narrower push" ->
                server.start("push", directory.resolve("deep"), "--yes", "--prefix", "p/deep")
                        .exits(4);
            default -> server.rollBack("p/deep/", good, "--files").exits(4);
        };
        if (!command.equals("push")) {
            assertThat(stopped.err()).contains("and every other change under that prefix");
        }
        server.follow(stopped, "rollback").exits(0);
        assertThat(stored()).isEqualTo(contents(entries("p/", good)));
    }

    @Test
    void pullPrintsTheRollbackOfABadLargePush() throws IOException {
        push().exits(0);
        server.follow(server.start("pull", host, "--check", "false").exits(3), "rollback")
                .exits(0);
        assertThat(stored()).isEqualTo(contents(entries("p/", good)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pushThatFailsAtItsFirstFileRestoresTheMarkers(boolean takesOver) throws IOException {
        if (takesOver) {
            interruptPushOfSubdirectory();
        }
        Map<String, String> before = stored();
        server.confirmAfter(() -> server.put("p/deep/1/file", "1"), "push", directory)
                .exits(3)
                .prints("nothing was pushed");
        assertThat(stored()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/flat", "/flat/[0-9]*"})
    void pushLeavesTheMarkersOfAnExcludedChange(String exclusion) throws IOException {
        interruptPushOfSubdirectory();
        Run push = server.start("push", directory, "--yes", "--prune", "--exclude", exclusion)
                .exits(0);
        server.start("pull", host, "--prefix", "p/deep").exits(0);
        server.start("pull", host, "--prefix", "p/flat").exits(3);
        server.follow(push, "rollback").exits(0);
        assertThat(contents(entries("p/flat/", now()))).isEqualTo(contents(entries("p/flat/", good)));
    }

    @ParameterizedTest
    @CsvSource({"false, /flat", "false, /flat/10", "true, /flat/10"})
    void pushDoesNotPublishWhatItExcludes(boolean isNarrower, String exclusion) throws IOException {
        if (isNarrower) {
            interruptPushOfSubdirectory();
        } else {
            interruptPush();
        }
        long before = now();
        server.start("push", directory, "--yes", "--prune", "--exclude", exclusion)
                .exits(4)
                .prints("would publish a part of it");
        assertThat(now()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"p/, 4", "p/flat/, 0"})
    void pushOfOtherFilesDoesNotPublishAnInterruptedDeletion(String prefix, int exit, @TempDir Path other)
            throws IOException {
        server.put("p/flat" + Markers.SUFFIX, prefix);
        server.client.delete("p/flat/0");
        Files.writeString(other.resolve("a"), "1");
        server.start("push", other, "--yes").exits(exit);
        server.start("pull", host, "--prefix", "p/flat").exits(3);
    }

    @Test
    void blockedPushAdvisesAWayOutThatNeedsNoHistory() throws IOException {
        server.client.history().disable();
        interruptPush();
        Files.delete(directory.resolve("flat/0"));
        server.follow(server.start("push", directory, "--yes").exits(4), "push").exits(0);
        server.start("pull", host).exits(0).prints("(299 files)");
    }

    @Test
    void repeatedPushKeepsTheSameKeys() throws IOException {
        server.put("p/flat/local", "1", "p/flat/extra", "1");
        Run interrupted = server.confirmAfter(
                        () -> server.put("p/flat/98", "1"), "push", directory, "--exclude", "local")
                .exits(3);
        server.follow(interrupted, "push").exits(0);
        server.start("pull", host).exits(0).prints("(302 files)");
    }

    @Test
    void rollbackDoesNotUndoGoodPushesBecauseOfAnAbandonedOne() throws IOException {
        interruptPushOfSubdirectory();
        long target = server.put("p/web/a", "good");
        Map<String, String> wanted = stored();
        long bad = server.put("p/web/a", "bad");
        Run refused = server.rollBack("p/", target, "--files").exits(4);
        assertThat(now()).isEqualTo(bad);
        server.follow(refused, "rollback").exits(0);
        assertThat(stored()).isEqualTo(wanted);
    }

    @Test
    void markersAloneAreAChange() throws IOException {
        writeAll("1");
        server.put("p/flat" + Markers.SUFFIX, "p/");
        push().exits(0).prints("pushed 0 changes");
        assertNoReaderSawAMixSince(good);
    }

    @Test
    void partialPushDoesNotPublishAnInterruptedOne(@TempDir Path other) throws IOException {
        interruptPush();
        Files.writeString(other.resolve("a"), "1");
        server.start("push", other, "--yes").exits(4).prints("would publish a part of it");
        server.start("push", other, "--yes", "--prune", "--prefix", "p/flat")
                .exits(4)
                .prints("'p/' is incomplete");
        server.start("push", other, "--yes", "--prune").exits(0);
        assertNoReaderSawAMixSince(good);
    }

    @Test
    void concurrentPushesNeverMix(@TempDir Path other) throws IOException {
        for (int i = 0; i < FILES; i++) {
            Files.writeString(other.resolve("other" + i), "3");
        }
        server.confirmAfter(() -> push().exits(0), "push", other, "--prune")
                .exits(3)
                .prints("nothing was pushed");
        assertNoReaderSawAMixSince(good);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackIsWholeAndRejectsIncompleteRevisions(boolean wasInterrupted) throws IOException {
        if (wasInterrupted) {
            interruptPush();
        } else {
            push().exits(0);
        }
        long bad = now();
        Run refused = server.rollBack("p/", good + 4).exits(4).prints("is incomplete at revision");
        assertThat(now()).isEqualTo(bad);
        server.follow(refused, "rollback").exits(0);
        assertNoReaderSawAMixSince(bad);
        assertThat(contents(entries("p/", now()))).isEqualTo(contents(entries("p/", good)));
    }

    @Test
    void rollbackMarksOnlyPrefixesThatHoldFiles() throws IOException {
        push().exits(0);
        long start = now();
        server.rollBack("p/deep/", good).exits(4).prints("add --files");
        assertThat(now()).isEqualTo(start);
        server.rollBack("p/deep/", good, "--non-atomic").exits(0);
        assertThat(now()).isEqualTo(start + 2);
        server.rollBack("p/deep/", start, "--files").exits(0);
        assertNoReaderSawAMixSince(start + 2);
    }

    @Test
    @Tag("slow")
    void largestTreeReplacesAnotherOne(@TempDir Path first, @TempDir Path second) throws IOException {
        for (Path tree : List.of(first, second)) {
            for (int i = 0; i < 10_000; i++) {
                Path parent = Files.createDirectories(tree.resolve((tree.equals(first) ? "z" : "a") + i % 200));
                Files.write(parent.resolve("f" + i), new byte[(32 << 20) / 10_000]);
            }
            server.start("push", tree, "--yes", "--prune", "--keys-only").exits(0);
        }
        Files.writeString(second.resolve("a0/f0"), "changed");
        server.start("push", second, "--yes", "--prune", "-o", "json").exits(0).prints("\"transactions\":1,");
        server.start("pull", host).exits(0).prints("(10000 files)");
        assertThat(host.resolve("a0/f0")).hasContent("changed");
        Files.writeString(second.resolve("extra"), "");
        assertThat(server.start("push", second, "--yes")
                        .exits(4)
                        .prints("10000 files and 32 MiB")
                        .out())
                .isEmpty();
        server.client.history().disable(); // Lets the cleanup delete the tree in one request.
    }
}
