package io.balsa.raft;

import java.util.SplittableRandom;

/** Checks leader election under partial and one-way partitions. */
public final class PartialPartitions {
    private static final int SETTLE_TICKS = 10 * TestCluster.CONFIG.electionTicksMax();
    private static final int STABLE_TICKS = 5 * TestCluster.CONFIG.electionTicksMax();

    /** Whether the old leader appends an entry after the cut, which reaches only some servers. */
    enum Logs {
        EQUAL,
        UNEQUAL
    }

    private PartialPartitions() {}

    /**
     * Cuts links in a healthy cluster, and throws an AssertionError unless a stable leader commits ten election timeouts
     * later. With equal logs, it is enough that one server has two-way links to a majority. Otherwise that server may lack
     * entries and be unelectable, so a majority must be fully connected.
     *
     * @param graph bit {@code (from - 1) * size + to - 1} is set where the link works
     * @return whether the graph requires a leader
     */
    private static boolean check(long graph, int size, int oldLeader, long seed, Logs logs) {
        TestCluster cluster = new TestCluster(
                size, TestCluster.CONFIG, new TestCluster.Watcher() {}, id -> new SplittableRandom(seed * 31 + id));
        cluster.elect(oldLeader);
        cluster.propose(oldLeader, "before");
        cluster.settle();
        cluster.run(2 * TestCluster.CONFIG.heartbeatTicks()); // Let all followers catch up.
        for (int from = 1; from <= size; from++) {
            for (int to = 1; to <= size; to++) {
                if (!isConnected(graph, size, from, to)) {
                    cluster.cut(from, to);
                }
            }
        }
        if (logs == Logs.UNEQUAL) {
            cluster.propose(oldLeader, "during");
        }
        cluster.run(SETTLE_TICKS);
        boolean needsLeader =
                logs == Logs.EQUAL ? anyReachesAMajority(graph, size) : hasFullyConnectedMajority(graph, size);
        if (!needsLeader) {
            return false;
        }
        String description =
                "graph " + Long.toBinaryString(graph) + " of " + size + ", old leader n" + oldLeader + ", seed " + seed;
        require(!cluster.leaders().isEmpty(), description, "no leader was elected");
        int leader = cluster.leaders().get(0);
        for (int other : cluster.leaders()) {
            leader = cluster.raft(other).currentTerm() > cluster.raft(leader).currentTerm() ? other : leader;
        }
        long term = cluster.raft(leader).currentTerm();
        cluster.propose(leader, "after");
        long index = cluster.raft(leader).lastLog().index();
        cluster.run(STABLE_TICKS);
        require(cluster.raft(leader).commitIndex() >= index, description, "the leader does not commit");
        require(cluster.raft(leader).isLeader(), description, "the leader stepped down");
        require(cluster.raft(leader).currentTerm() == term, description, "the leader had to be elected again");
        return true;
    }

    private static void require(boolean holds, String description, String message) {
        if (!holds) {
            throw new AssertionError("PartialPartition: " + message + ": " + description);
        }
    }

    private static boolean isConnected(long graph, int size, int from, int to) {
        return from == to || ((graph >> ((from - 1) * size + (to - 1))) & 1) == 1;
    }

    private static boolean anyReachesAMajority(long graph, int size) {
        for (int server = 1; server <= size; server++) {
            int reached = 0;
            for (int other = 1; other <= size; other++) {
                if (isConnected(graph, size, server, other) && isConnected(graph, size, other, server)) {
                    reached++;
                }
            }
            if (reached > size / 2) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasFullyConnectedMajority(long graph, int size) {
        for (int subset = 0; subset < 1 << size; subset++) {
            long links = 0;
            for (int from = 0; from < size; from++) {
                if ((subset & (1 << from)) != 0) {
                    links |= (long) (subset & ~(1 << from)) << (from * size);
                }
            }
            if (Integer.bitCount(subset) > size / 2 && (graph & links) == links) {
                return true;
            }
        }
        return false;
    }

    /** Checks all 64 graphs with each initial leader, and returns the number of cases that required a leader. */
    static int checkAllThreeServerGraphs(Logs logs) {
        int checked = 0;
        for (int links = 0; links < 64; links++) {
            long graph = 0;
            int link = 0;
            for (int from = 1; from <= 3; from++) {
                for (int to = 1; to <= 3; to++) {
                    if (from != to && ((links >> link++) & 1) == 1) {
                        graph |= 1L << ((from - 1) * 3 + (to - 1));
                    }
                }
            }
            for (int oldLeader = 1; oldLeader <= 3; oldLeader++) {
                checked += check(graph, 3, oldLeader, links, logs) ? 1 : 0;
            }
        }
        return checked;
    }

    /** Checks both cluster sizes. The planted-bug tests call this by reflection. */
    public static int check(int samples) {
        return checkAllThreeServerGraphs(Logs.EQUAL) + checkRandomFiveServerGraphs(samples, 1, Logs.EQUAL);
    }

    static int checkRandomFiveServerGraphs(int samples, long seed, Logs logs) {
        SplittableRandom random = new SplittableRandom(seed);
        int checked = 0;
        for (int sample = 0; sample < samples; sample++) {
            long graph = random.nextLong();
            if (random.nextBoolean()) {
                graph |= random.nextLong(); // Three quarters of the links work.
            }
            checked += check(graph, 5, random.nextInt(1, 6), sample, logs) ? 1 : 0;
        }
        return checked;
    }
}
