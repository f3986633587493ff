package io.balsa.tools.compatibility.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** One row of the comparison: a client of some age runs a program in an environment that is bad, but works. */
record Condition(Environment environment, Age age, Program program) {
    /** What lies between the client and the disk. {@link Gateway} implements most of these. */
    enum Environment {
        HEALTHY,
        /** The only endpoint leads to a follower, and another service has the leader's advertised address. */
        FOLLOWER,
        /** A round trip takes 60% of the deadline. */
        LATENCY_60,
        /** Leaves time for two round trips. */
        LATENCY_35,
        /** A large value takes 60% of the deadline, on a link that all connections share. */
        BANDWIDTH_60,
        FLUSH_60,
        /** No request passes until the program has made all its calls. */
        PAUSED,
        STATUS_403,
        STATUS_404,
        STATUS_503,
        STATUS_DISCONNECTS,
        /** The status takes 60% of the deadline. */
        STATUS_SLOW,
        STATUS_HANGS,
        /** The status is slow, and the gateway removes {@code Kv-Write-Since} from all responses. */
        STATUS_SLOW_WITHOUT_OFFER,
        /** The first response of each route is replaced with Balsa's {@code not_found} document, under status 502. */
        PAGE_FROM_BALSA,
        PAGE_MISSING,
        PAGE_REDIRECTS
    }

    /** What the client has done before. */
    enum Age {
        NEW,
        /** It is new, and so is its cluster, which has evicted no session. */
        FIRST,
        /** It has just written. */
        WARM,
        /** It has just written, but is never offered write sessions. */
        SESSIONLESS,
        /** It wrote over a minute ago, and the server has since evicted all sessions. */
        IDLE
    }

    /** Asynchronous calls that start together. Each write has its own key. */
    enum Program {
        GET(1),
        PUT(1),
        INCREMENT(1),
        LARGE_GET(1),
        LARGE_PUT(1),
        /** Puts that must not be applied in reverse. */
        SEQUENCE(10),
        GETS(100),
        PUTS(100),
        /** More puts than a server keeps sessions. */
        BURST(76_000);

        final int calls;

        Program(int calls) {
            this.calls = calls;
        }

        boolean isRead() {
            return this == GET || this == LARGE_GET || this == GETS;
        }
    }

    static List<Condition> all() {
        Set<Environment> statuses = EnumSet.range(Environment.STATUS_403, Environment.STATUS_HANGS);
        Set<Environment> pages = EnumSet.range(Environment.PAGE_FROM_BALSA, Environment.PAGE_REDIRECTS);
        List<Age> anyAge = List.of(Age.NEW, Age.FIRST, Age.WARM, Age.IDLE);
        List<Age> cold = List.of(Age.NEW, Age.IDLE);
        List<Age> warm = List.of(Age.WARM);
        List<Condition> rows = new ArrayList<>();
        add(rows, Set.of(Environment.HEALTHY), cold, Program.GET, Program.PUTS);
        add(rows, Set.of(Environment.FOLLOWER), List.of(Age.NEW), Program.GET, Program.PUT);
        add(rows, Set.of(Environment.LATENCY_60), anyAge, Program.GET, Program.PUT, Program.INCREMENT);
        add(rows, Set.of(Environment.LATENCY_35), cold, Program.PUT);
        add(rows, Set.of(Environment.LATENCY_35), warm, Program.GETS, Program.PUTS);
        add(rows, Set.of(Environment.BANDWIDTH_60), warm, Program.LARGE_GET, Program.LARGE_PUT);
        add(rows, Set.of(Environment.FLUSH_60), warm, Program.PUT, Program.INCREMENT);
        add(rows, Set.of(Environment.PAUSED), cold, Program.SEQUENCE);
        add(rows, Set.of(Environment.PAUSED), warm, Program.BURST);
        add(rows, statuses, List.of(Age.NEW), Program.GET, Program.PUTS);
        add(rows, statuses, cold, Program.INCREMENT);
        add(rows, Set.of(Environment.STATUS_SLOW_WITHOUT_OFFER), List.of(Age.NEW, Age.FIRST), Program.PUT);
        add(rows, pages, warm, Program.GET);
        add(rows, pages, List.of(Age.WARM, Age.SESSIONLESS), Program.PUT, Program.INCREMENT, Program.PUTS);
        return rows;
    }

    private static void add(List<Condition> rows, Set<Environment> environments, List<Age> ages, Program... programs) {
        for (Environment environment : environments) {
            for (Age age : ages) {
                for (Program program : programs) {
                    rows.add(new Condition(environment, age, program));
                }
            }
        }
    }

    /** Returns a name such as {@code latency-60/new/put}. */
    String name() {
        return (environment + "/" + age + "/" + program)
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    /** Returns the deadline of each call, which leaves a slow machine seconds to spare. */
    Duration deadline() {
        return Duration.ofSeconds(program == Program.BURST ? 120 : environment == Environment.FLUSH_60 ? 5 : 10);
    }

    Duration percentOfDeadline(int percent) {
        return deadline().multipliedBy(percent).dividedBy(100);
    }

    /** Returns whether this build must succeed even if no release does. */
    boolean mustSucceed() {
        return age == Age.WARM
                && EnumSet.range(Environment.LATENCY_60, Environment.PAUSED).contains(environment);
    }

    /**
     * Returns whether this build may time out although a release succeeds. Exempt, by "Exactly-once writes" in the
     * guarantees: after evictions, a write without a recent log index needs a second round trip.
     */
    boolean mayTimeOut() {
        return environment == Environment.LATENCY_60 && (age == Age.NEW || age == Age.IDLE) && !program.isRead();
    }

    /** Returns whether the condition would disturb others that use the same server. */
    boolean runsAlone() {
        return environment == Environment.FLUSH_60 || program == Program.BURST;
    }
}
