package io.balsa.report.elections;

import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Carries handovers and the newer verdicts in the journal's stored format, which has no room for new fields or names.
 * They are moved to a <i>supplement</i>: an extra record with the number 0, directly after the one that it extends.
 *
 * <p>A supplement holds a handover's target in {@code leader}, its reason in {@code trigger} and its figures in
 * {@code pauseMillis} and {@code commitMillis}. Its votes are those whose verdicts were replaced by more general ones.
 */
final class Supplements {
    private static final long NUMBER = 0;

    private Supplements() {}

    /** Returns records without handovers and newer verdicts, from which {@link #merge} restores the given ones. */
    static List<Election> split(List<Election> elections) {
        List<Election> records = new ArrayList<>();
        for (Election election : elections) {
            List<Vote> general =
                    election.votes().stream().map(Supplements::general).toList();
            List<Vote> replaced = general.stream()
                    .filter(vote -> !election.votes().contains(vote))
                    .toList();
            records.add(election.with(general, null));
            if (election.handover() != null || !replaced.isEmpty()) {
                records.add(supplement(election, replaced));
            }
        }
        return records;
    }

    static List<Election> merge(List<Election> records) {
        List<Election> elections = new ArrayList<>();
        for (Election record : records) {
            if (record.number() != NUMBER || elections.isEmpty()) {
                elections.add(record);
                continue;
            }
            Election extended = elections.removeLast();
            List<Vote> votes = extended.votes().stream()
                    .map(vote -> record.votes().contains(vote) ? specific(vote) : vote)
                    .toList();
            elections.add(extended.with(votes, handover(record)));
        }
        return elections;
    }

    private static Election supplement(Election election, List<Vote> replaced) {
        Handover handover = election.handover();
        return new Election(
                NUMBER,
                election.node(),
                election.term(),
                0,
                handover == null ? Election.Trigger.OTHER_SERVER : trigger(handover.reason()),
                null,
                0,
                handover == null ? null : handover.target(),
                0,
                handover == null ? 0 : handover.leaderFigure(),
                handover == null ? 0 : handover.targetFigure(),
                0,
                0,
                0,
                replaced,
                null);
    }

    private static Election.Trigger trigger(Handover.Reason reason) {
        return switch (reason) {
            case SLOW_DISK -> Election.Trigger.DISK;
            case PAUSES -> Election.Trigger.PAUSE;
            case PRIORITY -> Election.Trigger.TRANSFER;
        };
    }

    private static @Nullable Handover handover(Election supplement) {
        NodeId target = supplement.leader();
        for (Handover.Reason reason : Handover.Reason.values()) {
            if (target != null && trigger(reason) == supplement.trigger()) {
                return new Handover(target, reason, supplement.pauseMillis(), supplement.commitMillis());
            }
        }
        return null;
    }

    private static Vote general(Vote vote) {
        return switch (vote.verdict()) {
            case DISK_REPLACED -> with(vote, Vote.Verdict.REFUSED);
            case LEASE_GRANTED -> with(vote, Vote.Verdict.LEADER_ALIVE);
            case ASKED, GRANTED, REFUSED, LEADER_ALIVE, VOTED_ALREADY, LOG_BEHIND, OLD_TERM -> vote;
        };
    }

    private static Vote specific(Vote vote) {
        return switch (vote.verdict()) {
            case REFUSED -> with(vote, Vote.Verdict.DISK_REPLACED);
            case LEADER_ALIVE -> with(vote, Vote.Verdict.LEASE_GRANTED);
            default -> vote;
        };
    }

    private static Vote with(Vote vote, Vote.Verdict verdict) {
        return new Vote(vote.term(), vote.candidate(), vote.voter(), vote.preVote(), verdict);
    }
}
