package io.balsa.raft;

import java.util.SplittableRandom;

/** Checks leader election under partial and one-way partitions. */
public final class PartialPartitions {
    private static final int SETTLE_TICKS = 10 * TestCluster.CONFIG.electionTicksMax();
    private static final int STABLE_TICKS = 5 * TestCluster.CONFIG.electionTicksMax();

    private PartialPartitions() {}

    /**
     * Cuts links in a healthy cluster. If any server still has two-way links to a majority, requires a stable leader
     * that can commit within ten election timeouts.
     *
     * @param graph has bit {@code (from - 1) * size + to - 1} set for each working link
     * @return false if no server reaches a majority, so that nothing was checked
     */
    public static boolean check(long graph, int size, int oldLeader, long seed) {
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
        cluster.run(SETTLE_TICKS);
        if (!hasConnectedMajority(graph, size)) {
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

    private static boolean hasConnectedMajority(long graph, int size) {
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

    /** Checks all 64 graphs with each initial leader, and returns the number of cases that required a leader. */
    public static int checkAllOfThree() {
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
                checked += check(graph, 3, oldLeader, links) ? 1 : 0;
            }
        }
        return checked;
    }

    /** Checks both cluster sizes. The planted-bug tests call this by reflection. */
    public static int check(int samples) {
        return checkAllOfThree() + checkSomeOfFive(samples, 1);
    }

    public static int checkSomeOfFive(int samples, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int checked = 0;
        for (int sample = 0; sample < samples; sample++) {
            long graph = random.nextLong();
            if (random.nextBoolean()) {
                graph |= random.nextLong(); // Three quarters of the links work.
            }
            checked += check(graph, 5, random.nextInt(1, 6), sample) ? 1 : 0;
        }
        return checked;
    }
}
