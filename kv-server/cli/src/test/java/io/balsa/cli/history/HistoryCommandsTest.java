package io.balsa.cli.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.history.HistoryServer.Run;
import io.balsa.cli.plan.Markers;
import io.balsa.cli.support.Times;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.HistoryLimits;
import io.balsa.client.KeyValue;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.client.Semaphore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history commands against a real server. Each test uses its own prefix. */
final class HistoryCommandsTest {
    private static final int MIB = 1 << 20;
    private static final Duration LONG = Duration.ofMinutes(30);

    private static HistoryServer server;
    private static BalsaClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new HistoryServer(directory);
        client = server.client;
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void enableHistory() {
        client.history()
                .enable(HistoryLimits.unchanged().withMaxBytes(256 * MIB).withMaxAge(Duration.ofDays(1)));
    }

    private static String ok(String command) {
        Run run = server.run(command);
        assertThat(run.exit()).as("%s: %s", command, run.err()).isZero();
        return run.out();
    }

    private static long put(String key, String value) {
        return client.put(key, value).modRevision();
    }

    private static long putMany(String prefix, int count, String value) {
        IntStream.range(0, count)
                .mapToObj(i -> client.putAsync(prefix + (1000 + i), value))
                .toList()
                .forEach(CompletableFuture::join);
        return server.revision();
    }

    private static String value(String key) {
        return client.get(key).map(KeyValue::valueText).orElse("(none)");
    }

    private static Map<String, ByteBuffer> state(String prefix) {
        return client.list(ListQuery.prefix(prefix))
                .collect(Collectors.toMap(entry -> entry.key().toString(), KeyValue::value));
    }

    @Test
    void commandsExplainHowToEnableHistoryWhileItIsOff() {
        assertThat(ok("history off")).startsWith("history is off");
        assertThat(server.run("history off").err()).contains("an etcd port, it turns history on again");
        for (String command : new String[] {
            "get a --revision 0",
            "list --revision now",
            "count --revision 0",
            "versions a",
            "watch --previous",
            "diff a --from 0",
            "rollback a --to 0 --yes",
            "history compact 0"
        }) {
            Run run = server.run(command);
            assertThat(run.exit()).as(command).isEqualTo(4);
            assertThat(run.err()).as(command).hasLineCount(1).contains("balsa history on");
        }
        assertThat(server.run("history on --max-mb 257").err()).contains("at most 256 MiB", "--state-map-gb");
        assertThat(ok("history on --max-mb 256 --max-age 365d")).contains("of at most 256 MiB", "of at most 365d");
        assertThat(ok("history on --max-mb 8 --max-age 90m")).contains("of at most 8 MiB", "of at most 1h 30m");
        assertThat(ok("history status -o json"))
                .startsWith("{\"enabled\":true,\"maxBytes\":8388608,\"maxAgeMillis\":5400000,");
    }

    @Test
    void pastRevisionsAreReadUntilTheyAreCompacted() {
        long first = put("past/a", "one");
        put("past/a", "two");
        long last = put("past/b", "new");
        assertThat(ok("get past/a --revision " + first)).isEqualTo("one\n");
        assertThat(server.run("get past/b --revision " + first).exit()).isEqualTo(1);
        assertThat(ok("list --prefix past/ --keys-only --revision " + first)).isEqualTo("past/a\n");
        assertThat(ok("count --prefix past/ --revision " + first) + ok("count --prefix past/"))
                .isEqualTo("1\n2\n");
        assertThat(ok("history compact now")).contains("revisions  " + last + " to " + last);
        assertThat(server.run("get past/a --revision " + first).err()).contains("compacted", Long.toString(last));
        assertThat(server.run("get past/a --revision soon").exit()).isEqualTo(2);
    }

    @Test
    void versionsCommandListsTheChangesOfAKeyNewestFirst() {
        long created = put("versions/a", "one\ntwo");
        client.put("versions/a", new byte[] {-1, 0});
        client.delete("versions/a");
        assertThat(ok("versions versions/a").lines())
                .map(line -> line.replaceAll(" +", " "))
                .containsExactly(
                        "REVISION CHANGE VERSION VALUE",
                        (created + 2) + " delete",
                        (created + 1) + " put 2 (binary, 2 bytes: ff00)",
                        created + " put 1 one\\ntwo");
        assertThat(ok("versions versions/a --limit 1 -o json"))
                .isEqualTo("{\"type\":\"delete\",\"revision\":" + (created + 2) + ",\"key\":\"versions/a\",\"time\":\""
                        + client.history().timeOf(created + 2).orElseThrow() + "\"}\n");
        assertThat(server.run("versions versions/none").exit()).isEqualTo(1);
    }

    @Test
    void commandsAcceptAndShowTimes() {
        long good = put("timed/a", "good");
        Instant then = client.history().timeOf(good).orElseThrow();
        await().atMost(LONG).until(() -> Instant.now().isAfter(then.plusSeconds(1)));
        put("timed/a", "bad");

        Run get = server.run("get timed/a --revision " + then);
        assertThat(get.out()).isEqualTo("good\n");
        assertThat(get.err()).contains("using revision " + good, "time zone UTC");
        assertThat(ok("versions timed/a --times")).startsWith("TIME ").contains(Times.format(then));
        assertThat(ok("diff timed/a --times --from " + then)).contains(good + " (" + Times.format(then) + ") to");
        assertThat(ok("export --prefix timed/ --revision " + then)).contains("good");
        assertThat(server.run("get timed/a --revision 300d").err()).contains("the earliest time is");
        assertThat(server.run("get timed/a --revision 2999-01-01T12:00").err()).contains("in the future");
        ok("rollback timed/a --yes --to " + Times.format(then));
        assertThat(value("timed/a")).isEqualTo("good");
    }

    @Test
    void everyPrintedTimeSelectsItsVersion() {
        await().atMost(LONG)
                .until(() -> client.history()
                        .timeOf(put("burst", "first " + server.revision()))
                        .equals(client.history().timeOf(put("burst", "second " + server.revision()))));

        Run versions = server.run("versions burst --times");

        assertThat(versions.err()).contains("select it by its revision");
        assertThat(versions.out().lines().skip(1).filter(row -> !row.startsWith("same ")))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(row + "\n")
                        .endsWith("  "
                                + server.run("get burst --revision " + row.substring(0, row.indexOf(' ')))
                                        .out()));
    }

    @Test
    void revisionMayHaveTheDashboardsDigitGroups() {
        long revision = put("grouped", "old");
        put("grouped", "new");
        assertThat(ok(String.format(Locale.ROOT, "get grouped --revision %d,%03d", revision / 1_000, revision % 1_000)))
                .isEqualTo("old\n");
    }

    @Test
    void rollbackOfAnUnknownKeySuggestsThePrefixOption() {
        long revision = put("unknown/a", "x");
        Run run = server.run("rollback unknown/ --yes --to " + revision);
        assertThat(run.exit()).isOne();
        assertThat(run.err()).contains("no such key", "--prefix");
        assertThat(ok("rollback unknown/a --yes --to " + revision)).startsWith("nothing to roll back");
    }

    @Test
    void rollbackRestoresTheLastVersionWrittenBeforeCompaction() {
        long older = put("early/a", "older");
        long good = put("early/a", "good");
        put("early/other", "x");
        client.history().compact(server.revision());
        put("early/a", "bad");
        assertThat(ok("versions early/a")).contains("good", "use --revision " + (good + 1));
        assertThat(server.run("rollback early/a --yes --to " + older).err()).contains("compacted");
        ok("rollback early/a --yes --to " + good);
        assertThat(value("early/a")).isEqualTo("good");
    }

    @Test
    void valuesArePrintedOnlyOnATerminalOrOnRequest() {
        long from = put("quiet/deleted", "secret");
        client.delete("quiet/deleted");
        put("quiet/created", "secret");
        String rollback = "rollback --prefix quiet/ --to " + from;
        for (String command : List.of("diff --prefix quiet/ --from " + from, rollback + " --dry-run")) {
            for (String format : List.of(command, command + " -o json")) {
                assertThat(ok(format))
                        .contains("quiet/created", "quiet/deleted")
                        .doesNotContain("secret");
                assertThat(server.run(format).err()).containsOnlyOnce("use --values");
                assertThat(server.run(format + " --keys-only").err()).isEmpty();
                assertThat(server.run(format + " --values").err()).isEmpty();
                assertThat(ok(format + " --values")).contains("secret");
                assertThat(server.answer(format, () -> {}, "\n").out()).contains("secret");
                assertThat(server.answer(format + " --keys-only", () -> {}, "\n")
                                .out())
                        .doesNotContain("secret");
            }
        }
        assertThat(ok(rollback + " --yes")).contains("rolled back 2 keys").doesNotContain("secret");
    }

    @Test
    void yesPrintsValuesOnlyOnRequestEvenOnATerminal() {
        String rollback = "rollback job/a --yes --to " + put("job/a", "secret");
        put("job/a", "bad");
        assertThat(server.answer(rollback + " --dry-run --values", () -> {}, "").out())
                .contains("secret");
        assertThat(server.answer(rollback, () -> {}, "").out())
                .contains("job/a", "rolled back 1 key")
                .doesNotContain("secret");
    }

    @Test
    void rollbackOfFilesSelectsOnlyTheDirectory() {
        put("files/webhooks/secret", "leaked");
        long good = put("files/web/site", "good");
        put("files/web/site", "bad");
        put("files/webhooks/secret", "rotated");
        ok("rollback --files --prefix files/web --yes --to " + good);
        assertThat(value("files/web/site")).isEqualTo("good");
        assertThat(value("files/webhooks/secret")).isEqualTo("rotated");
    }

    @Test
    void rollbackOfFilesFailsIfOnlyKeysOutsideTheDirectoryHaveChanged() {
        String rollback = "rollback --files --yes --to " + put("flat/orders.yml", "good") + " --prefix ";
        assertThat(ok(rollback + "flat/orders")).contains("nothing to roll back");
        put("flat/orders.yml", "bad");
        for (String prefix : List.of("flat/orders", "flat/orders.yml")) {
            Run run = server.run(rollback + prefix);
            assertThat(run.exit()).isEqualTo(4);
            assertThat(run.err()).contains("'" + prefix + "/'", "'flat/orders.yml'", "without --files");
        }
        assertThat(ok(rollback + "flat/orders/")).contains("nothing to roll back");
        assertThat(value("flat/orders.yml")).isEqualTo("bad");
    }

    @Test
    void earlierLargePushDoesNotNarrowThePrefixOfARollback() {
        put("pushed/web" + Markers.SUFFIX, "pushed/web/");
        client.delete("pushed/web" + Markers.SUFFIX);
        String rollback = "rollback --prefix pushed/web --yes --to " + put("pushed/web", "good");
        put("pushed/web", "bad");
        ok(rollback);
        assertThat(value("pushed/web")).isEqualTo("good");

        put("pushed/web.yml", "new");
        Run run = server.run(rollback);
        assertThat(run.exit()).isEqualTo(4);
        assertThat(run.err()).contains("ambiguous", "'pushed/web.yml'");
    }

    @Test
    void rollbackChangesKeysBesideTheDirectoryOnlyAfterAQuestionThatNamesOne() {
        put("near/webhooks/secret", "leaked");
        put("near/web", "good");
        String rollback = "rollback --prefix near/web --to " + put("near/web/site", "good");
        put("near/web", "bad");
        put("near/web/site", "bad");
        assertThat(ok(rollback + " --yes")).contains("rolled back 2 keys");

        client.delete("near/webhooks/secret");
        long revision = put("near/web/site", "bad");
        Run rejected = server.run(rollback + " --yes");
        assertThat(rejected.exit()).isEqualTo(4);
        assertThat(rejected.err()).contains("ambiguous", "'near/webhooks/secret'", "--prefix near/web/");
        assertThat(server.revision()).isEqualTo(revision);

        assertThat(server.answer(rollback, () -> {}, "y\n").err()).contains("including 'near/webhooks/secret'");
        assertThat(value("near/webhooks/secret")).isEqualTo("leaked");
    }

    @Test
    void rollbackAcceptsAPrefixThatEndsInASeparatorUnlessItAlsoNamesADirectory() {
        String rollback = "rollback --prefix session- --yes --to " + put("session-1", "good");
        put("session-1", "bad");
        assertThat(ok(rollback)).contains("rolled back 1 key");

        rollback = "rollback --prefix session- --yes --to " + put("session-/a", "good");
        client.delete("session-/a");
        put("session-1", "new");
        assertThat(server.run(rollback).err()).contains("ambiguous");
        assertThat(value("session-1")).isEqualTo("new");
    }

    @Test
    void aDiffShowsChangedLinesAndEscapesControlCharacters() {
        put("diff/changed", "a\nb\nc\nd\ne\nf");
        put("diff/gone", "x");
        long from = put("diff/rewritten", "same");
        put("diff/changed", "a\nb\nc\nd\ne\r\nf");
        client.delete("diff/gone");
        put("diff/new\n", "\u001b[2J");
        long to = put("diff/rewritten", "same");
        assertThat(ok("diff --prefix diff/ --values --from " + from)).isEqualTo("""
                update diff/changed
                  @ 2 unchanged lines
                    c
                    d
                  - e
                  + e\\r
                    f
                delete diff/gone
                  - x
                create diff/new\\n
                  + \\u001b[2J
                3 keys changed from revision %d to %d
                """.formatted(from, to));
        assertThat(ok("diff diff/gone --values -o json --from " + to + " --to " + from))
                .startsWith(
                        "{\"type\":\"create\",\"key\":\"diff/gone\",\"before\":null,\"after\":{\"key\":\"diff/gone\",\"value\":\"x\"");
        assertThat(server.run("diff --from 1").exit()).isEqualTo(2);
    }

    @Test
    void rollbackWritesNothingWithoutConfirmation() {
        String rollback = "rollback --prefix ask/ --to " + put("ask/a", "good");
        long revision = put("ask/a", "bad");
        Run unattended = server.run(rollback);
        assertThat(unattended.exit()).isEqualTo(2);
        assertThat(unattended.err()).contains("no terminal", "--yes");
        assertThat(ok(rollback + " --dry-run --yes --values")).contains("  - bad\n  + good\nwould roll back 1 key");
        for (String answer : new String[] {"n\n", "\n", "", "yesterday\n"}) {
            assertThat(server.answer(rollback, () -> {}, answer).exit())
                    .as(answer)
                    .isEqualTo(4);
        }
        assertThat(server.run(rollback + " --yes --fence job=1").exit()).isEqualTo(3);
        assertThat(server.revision()).isEqualTo(revision);

        Run confirmed = server.answer(rollback, () -> {}, "y\r\n");
        assertThat(confirmed.err()).endsWith("atomically? [y/N] ");
        assertThat(confirmed.out()).endsWith("undo this with --to " + revision + "\n");
        assertThat(client.get("ask/a").orElseThrow().modRevision()).isEqualTo(revision + 1);
        assertThat(value("ask/a")).isEqualTo("good");
        assertThat(ok(rollback + " --yes")).isEqualTo("nothing to roll back\n");
    }

    @Test
    void rollbackAbortsIfAnotherClientChangesAKeyDuringTheConfirmationPrompt() {
        put("race/deleted", "good");
        String rollback = "rollback --prefix race/ --to " + put("race/updated", "good");
        for (String key : new String[] {"race/created", "race/deleted", "race/updated"}) {
            put("race/created", "bad");
            client.delete("race/deleted");
            long revision = put("race/updated", "bad");
            Run run = server.answer(rollback, () -> put(key, "theirs"), "y\n");
            assertThat(run.exit()).isEqualTo(3);
            assertThat(run.err()).contains("another client changed '" + key + "'", "nothing was rolled back");
            assertThat(value(key)).isEqualTo("theirs");
            assertThat(server.revision()).isEqualTo(revision + 1);
        }
    }

    @Test
    void rollbackRestoresALeasedKeyOnlyIfItsLeaseIsAlive() {
        try (Lease alive = client.lease(LONG);
                Lease ended = client.lease(LONG)) {
            client.put("lease/alive", "good", CallOption.lease(alive));
            client.put("lease/ended", "good", CallOption.lease(ended));
            String rollback = "rollback --prefix lease/ --to " + server.revision();
            put("lease/alive", "good");
            client.endLease(ended.id());
            assertThat(ok(rollback + " --yes"))
                    .contains("update lease/alive  (no lease -> lease " + alive.id() + ")")
                    .contains("skip lease/ended  (lease " + ended.id() + " has ended)", "(1 skipped)");
            assertThat(client.get("lease/alive").orElseThrow().lease()).isEqualTo(alive.id());

            client.delete("lease/alive");
            Run late = server.answer(rollback, () -> client.endLease(alive.id()), "y\n");
            assertThat(late.exit()).isEqualTo(3);
            assertThat(state("lease/")).isEmpty();
        }
    }

    @Test
    void rollbackKeepsTheNewKeysOfLiveLeases() {
        String rollback = "rollback --prefix semaphores/ --yes --to " + put("semaphores/plain", "good");
        put("semaphores/plain", "bad");
        Semaphore semaphore = client.semaphore("db", 1).ttl(LONG);
        try (var _ = semaphore.tryAcquire().orElseThrow()) {
            String output = ok(rollback);
            assertThat(semaphore.tryAcquire()).isEmpty();
            assertThat(output).contains("skip semaphores/db/", "it ends with its lease", "rolled back 1 key");
            assertThat(value("semaphores/plain")).isEqualTo("good");
        }
    }

    @Test
    void nonAtomicRollbackWarnsFirstAndReportsPartialProgress() {
        String rollback = "rollback --prefix many/ --keys-only --to " + putMany("many/", 129, "good");
        long revision = putMany("many/", 129, "bad");
        assertThat(server.run(rollback + " --yes --atomic").exit()).isEqualTo(4);
        Run undecided = server.run(rollback + " --yes");
        assertThat(undecided.exit()).isEqualTo(4);
        assertThat(undecided.err()).contains("--files", "--non-atomic");
        assertThat(server.revision()).isEqualTo(revision);

        Run run = server.answer(rollback + " --non-atomic", () -> put("many/1128", "theirs"), "yes\n");
        assertThat(run.exit()).isEqualTo(3);
        assertThat(run.err())
                .containsSubsequence("not atomic", "2 transactions", "[y/N]", "the first 128 of 129 keys")
                .contains("--to " + (revision + 1));
        assertThat(value("many/1127") + value("many/1128")).isEqualTo("goodtheirs");
    }

    /** The largest request: the longest keys, and values that need base64. */
    @Test
    void largestAtomicRollbackFitsIntoOneRequest() {
        String prefix = "full/" + "k".repeat(471);
        byte[] value = new byte[MIB / 128];
        Arrays.fill(value, (byte) -1);
        IntStream.range(0, 128)
                .mapToObj(i -> client.putAsync(prefix + (1000 + i), value))
                .toList()
                .forEach(CompletableFuture::join);
        Map<String, ByteBuffer> good = state("full/");
        long revision = server.revision();
        client.deletePrefix("full/");
        assertThat(ok("rollback --prefix full/ --yes --atomic --keys-only -o json --to " + revision))
                .endsWith("\"changes\":128,\"skipped\":0,\"transactions\":1,\"applied\":true,\"revision\":"
                        + (revision + 2) + ",\"undoRevision\":" + (revision + 1) + "}\n");
        assertThat(state("full/")).isEqualTo(good);
    }

    @Test
    void rollbackSucceedsIfHistoryIsDisabledDuringTheConfirmationPrompt() {
        byte[] large = new byte[MIB];
        new Random(1).nextBytes(large);
        client.put("large/a", large);
        long revision = client.put("large/b", large).modRevision();
        Map<String, ByteBuffer> good = state("large/");
        client.deletePrefix("large/");
        Run run = server.answer(
                "rollback --prefix large/ --non-atomic --to " + revision,
                () -> client.history().disable(),
                "y\n");
        assertThat(run.exit()).as(run.err()).isZero();
        assertThat(state("large/")).isEqualTo(good);
    }

    /** Compares with a copy of the state at every revision. Earlier rollbacks are themselves rolled back. */
    @Test
    @Tag("extended")
    void randomRollbacksRestoreExactlyTheEarlierState() {
        Random random = new Random(44);
        String[] keys = {"a", "a/", "a/../b", "\0", "\"\\", "é", "\uFFFF", "😀", "a b+%"};
        put("random0", "outside");
        TreeMap<Long, Map<String, ByteBuffer>> states = new TreeMap<>(Map.of(server.revision(), Map.of()));
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 5; i++) {
                String key = "random/" + keys[random.nextInt(keys.length)];
                byte[] value = new byte[random.nextInt(3)];
                random.nextBytes(value);
                if (random.nextInt(4) == 0) {
                    client.delete(key);
                } else {
                    client.put(key, value);
                }
                states.put(server.revision(), state("random/"));
            }
            long outside = put("random0", "outside " + round);
            long target = random.nextLong(states.firstKey(), outside);
            ok("rollback --prefix random/ --yes --to " + target);
            assertThat(state("random/")).isEqualTo(states.floorEntry(target).getValue());
            assertThat(value("random0")).isEqualTo("outside " + round);
            states.put(server.revision(), state("random/"));
        }
    }

    @Test
    void aDryRunOfDeleteListsTheKeysAndDeletesNothing() {
        put("dry/a", "1");
        long revision = put("dry/b", "2");
        assertThat(ok("del --prefix dry/ --dry-run")).isEqualTo("dry/a\ndry/b\nwould delete 2\n");
        assertThat(ok("del dry/b --dry-run -o json --if-revision " + revision)).endsWith("{\"wouldDelete\":1}\n");
        assertThat(server.run("del dry/a --dry-run --if-revision " + revision).exit())
                .isEqualTo(3);
        assertThat(server.run("del dry/c --dry-run").exit()).isEqualTo(1);
        assertThat(server.revision()).isEqualTo(revision);
    }

    @Test
    void doctorReportsHistoryShortenedByItsSizeLimit() {
        assertThat(server.doctor()).contains("history").doesNotContain("short-history");
        ok("history on --max-mb 1");
        putMany("doctor/", 150, "x".repeat(10_000));
        putMany("doctor/", 150, "y".repeat(10_000));
        assertThat(server.doctor()).contains("short-history", "--max-mb");
    }
}
