package io.balsa.benchmarks.elections;

/**
 * Tracks which nodes consider themselves the leader and whom each node follows, and sums the time in each state. The
 * cluster is healthy while exactly one node considers itself the leader and a majority follows it. A node follows the
 * node that it regards as the leader, provided that it can receive that node's messages.
 */
final class Referee {
    private final Scheduler scheduler;
    private final Network network;
    private final Trace trace;
    private final boolean[] leads;
    private final int[] leaderOf;
    private long reigns;
    private int leaders;
    private int obeyed;

    private long lookedAtMicros;
    private long notWellSinceMicros;
    private long wellSinceMicros;
    private long longestWaitMicros;
    private long withoutLeaderMicros;
    private long splitMicros;
    private long called;
    private long reignsBefore;

    Referee(int nodes, Scheduler scheduler, Network network, Trace trace) {
        this.scheduler = scheduler;
        this.network = network;
        this.trace = trace;
        this.leads = new boolean[nodes + 1];
        this.leaderOf = new int[nodes + 1];
    }

    /** Updates the state after an event on this machine. */
    void look(Machine machine) {
        trace.looked(scheduler.nowMicros(), machine);
        int id = machine.id();
        boolean leadsNow = machine.leads();
        int leaderNow = machine.leader();
        if (leadsNow == leads[id] && leaderNow == leaderOf[id]) {
            return;
        }
        boolean begins = leadsNow && !leads[id];
        addUp();
        leads[id] = leadsNow;
        leaderOf[id] = leaderNow;
        judge();
        if (begins) {
            reigns++;
            machine.reign(reigns);
        }
    }

    /** Updates the state after links were cut or restored. */
    void linksChanged() {
        addUp();
        judge();
    }

    private void judge() {
        boolean wasWell = isWell();
        leaders = 0;
        obeyed = 0;
        for (int node = 1; node < leads.length; node++) {
            if (leads[node]) {
                leaders++;
                if (followers(node) > (leads.length - 1) / 2) {
                    obeyed = node;
                }
            }
        }
        if (wasWell != isWell()) {
            trace.turned(scheduler.nowMicros(), isWell());
        }
        if (wasWell && !isWell()) {
            notWellSinceMicros = scheduler.nowMicros();
        } else if (!wasWell && isWell()) {
            wellSinceMicros = scheduler.nowMicros();
            longestWaitMicros = Math.max(longestWaitMicros, wellSinceMicros - notWellSinceMicros);
        }
    }

    private int followers(int node) {
        int followers = 0;
        for (int follower = 1; follower < leaderOf.length; follower++) {
            if (leaderOf[follower] == node && !network.isCut(node, follower)) {
                followers++;
            }
        }
        return followers;
    }

    private void addUp() {
        long passed = scheduler.nowMicros() - lookedAtMicros;
        lookedAtMicros = scheduler.nowMicros();
        if (obeyed == 0) {
            withoutLeaderMicros += passed;
        }
        if (leaders > 1) {
            splitMicros += passed;
        }
    }

    private boolean isWell() {
        return leaders == 1 && obeyed != 0;
    }

    /** Counts a candidacy. */
    void called() {
        called++;
    }

    /** Returns the leader that a majority follows, or 0 if there is none. */
    int leader() {
        return obeyed;
    }

    /** Returns how long the cluster has been healthy, or 0 if it is not. */
    long wellForMicros() {
        return isWell() ? scheduler.nowMicros() - wellSinceMicros : 0;
    }

    /** Resets the measurements. */
    void begin() {
        addUp();
        notWellSinceMicros = scheduler.nowMicros();
        longestWaitMicros = 0;
        withoutLeaderMicros = 0;
        splitMicros = 0;
        called = 0;
        reignsBefore = reigns;
    }

    /** Returns the measurements since {@link #begin}. */
    Findings findings(Resource resource, long messages, long idleMessages) {
        addUp();
        long wait = isWell() ? 0 : scheduler.nowMicros() - notWellSinceMicros;
        return new Findings(
                Math.max(longestWaitMicros, wait),
                withoutLeaderMicros,
                splitMicros,
                resource.unfenced(),
                resource.refused(),
                resource.throughFence(),
                messages,
                idleMessages,
                Math.max(0, called - (reigns - reignsBefore)));
    }
}
