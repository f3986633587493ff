package io.balsa.report.health;

import io.balsa.report.health.Observations.Report;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Checks the links between followers, which Raft needs only once the leader is gone. The leader's own links are judged
 * by its replication progress instead.
 */
final class FollowerLinks {
    private final Map<String, Report> reports;
    private final String leader;

    FollowerLinks(Map<String, Report> reports, String leader) {
        this.reports = reports;
        this.leader = leader;
    }

    /** Returns a finding for each of these voters that cannot reach some of the others. */
    List<Finding> findings(List<String> voters) {
        List<Finding> findings = new ArrayList<>();
        for (String from : voters) {
            List<String> missing =
                    voters.stream().filter(to -> !reaches(from, to)).toList();
            if (!missing.isEmpty()) {
                findings.add(new Finding(
                        "link-down",
                        from,
                        "the server cannot reach " + String.join(", ", missing) + ", so an election could fail",
                        "Check the network and the DNS records between these servers. See the log of " + from
                                + " for the error."));
            }
        }
        return findings;
    }

    /**
     * Returns the number of votes that an election among these voters can rely on. Each failure lowers it by at most one.
     *
     * <p>One well-connected voter is not enough, because its log may be too old to win. The result is therefore the
     * largest number such that, in some group, every voter is linked to that many of the group, including itself.
     */
    int reliableVotes(List<String> voters) {
        List<String> group = new ArrayList<>(voters);
        int best = 0;
        while (group.size() > best) {
            String weakest = Collections.min(group, Comparator.comparingInt(voter -> votesFor(voter, group)));
            best = Math.max(best, votesFor(weakest, group));
            group.remove(weakest);
        }
        return best;
    }

    private int votesFor(String candidate, List<String> group) {
        return (int) group.stream()
                .filter(voter -> reaches(candidate, voter) && reaches(voter, candidate))
                .count();
    }

    /** Assumes a link unless {@code from} reports otherwise. */
    private boolean reaches(String from, String to) {
        Report report = reports.get(from);
        return from.equals(to)
                || from.equals(leader)
                || to.equals(leader)
                || report == null
                || report.status().contains("reachable", to);
    }
}
