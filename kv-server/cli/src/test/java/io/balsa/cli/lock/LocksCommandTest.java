package io.balsa.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Terminal;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code balsa locks}. */
final class LocksCommandTest {
    private static final String JOB =
            "{\"name\":\"job\",\"fence\":57,\"value\":\"a:80\",\"ttlMillis\":15000,\"remainingMillis\":15010,"
                    + "\"queue\":[{\"lease\":58,\"value\":\"b\\n\",\"ttlMillis\":5000,\"remainingMillis\":3200}],"
                    + "\"queueIsLonger\":true}";
    private static final String WEB =
            "{\"name\":\"web\",\"fence\":60,\"value\":\"\",\"ttlMillis\":2000,\"remainingMillis\":900,"
                    + "\"queue\":[],\"queueIsLonger\":false}";

    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @Test
    void namedLockShowsItsHolderAndWaiters() {
        terminal.respond(200, JOB);
        assertThat(terminal.run("locks", "job")).isZero();
        assertThat(terminal.run("locks", "job", "-o", "json")).isZero();
        assertThat(terminal.out().lines())
                .containsExactly(
                        "STATE    FENCE  TTL  REMAINING  VALUE",
                        "holder   57     15s  15s        a:80",
                        "waiting  58     5s   4s         b\\n",
                        "further waiters are not shown",
                        JOB);
        assertThat(terminal.requests()).containsOnly("GET /v1/locks/job?queue ");
    }

    @Test
    void listIncludesAllPages() {
        terminal.respond(200, "{\"items\":[" + WEB + "],\"more\":false}");
        String firstPage = "{\"items\":[" + JOB + "],\"more\":true,\"cursor\":\"c\"}";
        terminal.respondOnce(firstPage);
        assertThat(terminal.run("locks")).isZero();
        terminal.respondOnce(firstPage);
        assertThat(terminal.run("locks", "--prefix", "p", "-o", "json")).isZero();
        assertThat(terminal.out().lines())
                .containsExactly(
                        "NAME  FENCE  TTL  REMAINING  WAITERS  VALUE",
                        "job   57     15s  15s        1+       a:80",
                        "web   60     2s   1s         0        -",
                        JOB,
                        WEB);
        assertThat(terminal.requests())
                .startsWith("GET /v1/locks?queue ")
                .endsWith("GET /v1/locks?prefix=p&queue&cursor=c ");
    }

    @Test
    void nameOfAReadWriteLockWithReadersGetsAHint() {
        String notHeld = "{\"code\":\"not_held\",\"outcome\":\"not_applied\"}";
        terminal.respondOnce(404, notHeld);
        terminal.respondOnce(404, notHeld);
        terminal.respond(200, "{\"count\":2,\"more\":false}");
        assertThat(terminal.run("locks", "index")).isEqualTo(1);
        assertThat(terminal.err()).contains("try 'balsa locks rwlocks/index' and 'balsa list rwlocks/index/'");
    }

    @Test
    void onlyANamedLockWithoutAHolderExitsWithOne() {
        terminal.problem(404, "not_held", "not_applied");
        assertThat(terminal.run("locks", "job", "-o", "json")).isEqualTo(1);
        assertThat(terminal.err()).isEqualTo("balsa: no holder: job\n");
        terminal.problem(403, "forbidden", "not_applied");
        assertThat(terminal.run("locks", "job")).isEqualTo(4);
        terminal.respond(200, "{\"items\":[],\"more\":false}");
        assertThat(terminal.run("locks", "-o", "json")).isZero();
        assertThat(terminal.out()).isEmpty();
    }

    private int history(int status, String body, String output) {
        terminal.clear();
        terminal.respondOnce(200, JOB);
        terminal.respond(status, body);
        return terminal.run("locks", "job", "--history", "-o", output);
    }

    @Test
    void historyShowsHowEachHolderEnded() {
        String body = "{\"name\":\"job\",\"server\":\"n2\",\"completeSince\":\"2026-06-15T10:00:00Z\",\"holders\":["
                + "{\"fence\":57,\"value\":\"a\\n\",\"user\":\"app\",\"start\":null,\"end\":\"2026-06-15T11:00:00Z\","
                + "\"state\":\"revoked\",\"endedBy\":\"ann\",\"askedToStepDown\":true,\"askedBy\":\"bob\","
                + "\"reportedCause\":\"failed\",\"reportedText\":\"why\"}]}";
        assertThat(history(200, body, "table")).isZero();
        assertThat(terminal.out())
                .containsPattern(
                        "57 +unknown +2026-06-\\S+ +revoked by ann +app +a\\\\n +asked to step down by bob; holder reports failed: why\n")
                .contains("Recorded by n2; complete since 2026-06-");
        assertThat(history(200, body, "json")).isZero();
        assertThat(terminal.out().lines()).containsExactly(body);
        assertThat(history(200, body.replaceAll("\\[.*]", "[]"), "json")).isEqualTo(1);
    }

    private int prefixHistory(String... options) {
        String page = """
                {"server":"n2","completeSince":"2026-06-15T10:00:00Z","holders":[%s],"more":true,"cursor":"c"}""";
        String hold = """
                {"name":"p/%d","fence":57,"value":"a","state":"expired"}""";
        terminal.clear();
        terminal.respondOnce("{\"items\":[],\"more\":false}");
        terminal.respondOnce(page.formatted(hold.formatted(1)));
        terminal.respond(200, page.formatted(hold.formatted(2) + "," + hold.formatted(3)));
        return terminal.run(Stream.concat(Stream.of("locks", "--prefix", "p", "--history"), Stream.of(options))
                .toArray(String[]::new));
    }

    @Test
    void historyOfAPrefixNamesTheLocksAndFollowsPagesToTheLimit() {
        assertThat(prefixHistory("--limit", "2", "--until", "2026-06-15T14:00+02:00"))
                .isZero();
        assertThat(terminal.out().lines().map(line -> line.split(" ", 2)[0]))
                .containsExactly("NAME", "p/1", "p/2", "Recorded");
        assertThat(terminal.requests().getLast())
                .matches("GET /v1/lock-history\\?prefix=p&until=2026-06-15T12.*Z&cursor=c ");
        assertThat(terminal.err()).isEmpty();

        assertThat(prefixHistory("-o", "json")).isZero();
        assertThat(terminal.out()).startsWith("{\"server\":\"n2\"").contains("[{\"name\":\"p/1\",\"fence\":57,");
        assertThat(terminal.err()).contains("showing the latest 100 holders");
    }

    @Test
    void untilAndLimitNeedTheHistoryOfAPrefix() {
        assertThat(terminal.run("locks", "job", "--history", "--until", "5m")).isEqualTo(2);
        assertThat(terminal.run("locks", "--prefix", "p", "--limit", "5")).isEqualTo(2);
        assertThat(terminal.err()).contains("--until and --limit require --history and --prefix");
        assertThat(terminal.run("locks", "--prefix", "p", "--history", "--limit", "0"))
                .isEqualTo(2);
    }

    @Test
    void historyNeedsANameAndAResponse() {
        assertThat(terminal.run("locks", "--history")).isEqualTo(2);
        assertThat(history(404, "{\"code\":\"not_found\"}", "table")).isEqualTo(4);
        assertThat(terminal.err()).contains("404 not_found");
    }

    @Test
    void onlyAHolderWithoutAValueGetsAdvice() {
        terminal.respondOnce(JOB);
        terminal.respond(200, WEB);
        assertThat(terminal.run("locks", "job")).isZero();
        assertThat(terminal.run("locks", "web", "-o", "json")).isZero();
        assertThat(terminal.err()).isEmpty();
        assertThat(terminal.run("locks", "web")).isZero();
        assertThat(terminal.err()).contains("--value");
    }

    @Test
    void electionsWithANamePointsToLocks() {
        assertThat(terminal.run("elections", "app/my job")).isEqualTo(2);
        assertThat(terminal.err()).contains("balsa locks 'app/my job' --history");
    }
}
