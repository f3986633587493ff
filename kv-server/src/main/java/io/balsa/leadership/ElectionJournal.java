package io.balsa.leadership;

import io.balsa.node.Timeouts;
import io.balsa.raft.NodeId;
import io.balsa.raft.Transition;
import io.balsa.raft.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this server's records of recent elections. The Raft thread reports events, which the journal timestamps. Each
 * record is passed to a {@link Sink} once no further events are expected for it. Any thread may call
 * {@link #elections}.
 */
public final class ElectionJournal {
    /** The maximum number of completed records that are kept. */
    public static final int KEPT = 1_000;

    /** Receives completed records. Called on the Raft thread, so it must not wait for the disk. */
    @FunctionalInterface
    public interface Sink {
        /**
         * Stores a completed record, replacing any earlier one with the same number.
         *
         * @param amended whether the record was stored before and only a late vote has been added
         */
        void keep(Election election, boolean amended);
    }

    private static final int VOTES_MAX = 64;

    /** How long a record stays open after a leader is found, for late votes and the report of a recent pause. */
    private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long NOT_KNOWN = -1;

    /** An election record that may still change. */
    private static final class Draft {
        final long number;
        final long term;
        final int attempts;
        final long atMillis;
        final long beganNanos;
        final List<Vote> votes = new ArrayList<>();
        final @Nullable NodeId previousLeader;
        final long previousTerm;
        final long heartbeatAgeNanos;
        Election.@Nullable Trigger trigger;
        /** Whether this server knows of the election only from votes, and has not changed its own role or term. */
        boolean isHearsay = true;

        @Nullable
        NodeId leader;

        long durationNanos = NOT_KNOWN;
        long leaderlessNanos = NOT_KNOWN;
        long closesAtNanos;

        Draft(
                long number,
                long term,
                int attempts,
                long atMillis,
                long beganNanos,
                @Nullable NodeId previousLeader,
                long previousTerm,
                long heartbeatAgeNanos) {
            this.number = number;
            this.term = term;
            this.attempts = attempts;
            this.atMillis = atMillis;
            this.beganNanos = beganNanos;
            this.previousLeader = previousLeader;
            this.previousTerm = previousTerm;
            this.heartbeatAgeNanos = heartbeatAgeNanos;
        }
    }

    private final NodeId self;
    private final LongSupplier nanoClock;
    private final LongSupplier wallMillis;
    private final PauseHistory pauses;
    private final PauseHistory commits;
    private final Sink sink;
    /** The shortest pause or commit that may have cost a leader its leadership. */
    private final long stallNanosMin;

    private final long electionNanosMax;
    private final long quietNanos;
    private final ArrayList<Election> closed = new ArrayList<>();

    /** Pre-votes for a later term than the open record's, held until that term's record is started. */
    private final List<Vote> ahead = new ArrayList<>();

    private long nextNumber = 1;
    private @Nullable Draft draft;
    private @Nullable NodeId leader;
    private long leaderTerm;
    private boolean heard;
    private long heardNanos;
    /** The reason why there is no leader, or null while there is one. */
    private Election.@Nullable Trigger cause;

    /**
     * Creates a journal that continues from stored records.
     *
     * @param kept the stored records, oldest first
     * @param nanoClock a monotonic clock
     * @param wallMillis the wall clock, used only for display
     * @param pauses the recent pauses of this process
     * @param commits the durations of recent log commits
     */
    public ElectionJournal(
            NodeId self,
            Timeouts timeouts,
            List<Election> kept,
            LongSupplier nanoClock,
            LongSupplier wallMillis,
            PauseHistory pauses,
            PauseHistory commits,
            Sink sink) {
        this.self = self;
        this.nanoClock = nanoClock;
        this.wallMillis = wallMillis;
        this.pauses = pauses;
        this.commits = commits;
        this.sink = sink;
        // The gap between heartbeats can exceed the pause itself by one heartbeat interval.
        stallNanosMin = TimeUnit.MILLISECONDS.toNanos(timeouts.electionMillisMin() - timeouts.heartbeatMillis());
        electionNanosMax = TimeUnit.MILLISECONDS.toNanos(timeouts.electionMillisMax());
        quietNanos = Math.max(TimeUnit.SECONDS.toNanos(2), 2 * electionNanosMax);
        for (Election election : kept) {
            closed.add(election);
            nextNumber = Math.max(nextNumber, election.number() + 1);
            if (election.leader() != null) {
                leader = election.leader();
                leaderTerm = election.term();
            }
        }
        heardNanos = nanoClock.getAsLong();
    }

    /** Returns all records, oldest first. The last election may still be in progress. */
    public synchronized List<Election> elections() {
        List<Election> all = new ArrayList<>(closed);
        if (draft != null) {
            all.add(electionOf(draft));
        }
        return all;
    }

    /** Records contact with the leader of the current term. */
    public synchronized void heardFromLeader() {
        heard = true;
        heardNanos = nanoClock.getAsLong();
    }

    /** Completes the open record if its deadline has passed. Called regularly by the Raft thread. */
    public synchronized void turn() {
        if (draft != null && nanoClock.getAsLong() - draft.closesAtNanos >= 0) {
            close(draft);
        }
    }

    public synchronized void vote(Vote vote) {
        Draft undecided = draft;
        if (vote.preVote() && undecided != null && undecided.leader == null && undecided.term < vote.term()) {
            add(ahead, vote);
            return;
        }
        Draft open = open(vote.term(), null);
        if (open != null) {
            add(open.votes, vote);
            return;
        }
        // The vote belongs to a completed record. This can happen within one turn, because a turn's transitions are
        // reported before its votes and may end several elections.
        for (int i = closed.size() - 1; i >= 0 && closed.get(i).term() >= vote.term(); i--) {
            Election over = closed.get(i);
            if (over.term() == vote.term()) {
                List<Vote> votes = new ArrayList<>(over.votes());
                add(votes, vote);
                closed.set(i, over.withVotes(votes));
                sink.keep(closed.get(i), true);
                return;
            }
        }
    }

    private static void add(List<Vote> votes, Vote vote) {
        for (int i = 0; i < votes.size(); i++) {
            Vote known = votes.get(i);
            if (known.candidate().equals(vote.candidate())
                    && known.voter().equals(vote.voter())
                    && known.preVote() == vote.preVote()) {
                // A granted vote is final, even if a repeated request for it is rejected later.
                boolean given = known.verdict() == Vote.Verdict.GRANTED && !known.preVote();
                if (vote.verdict() != Vote.Verdict.ASKED && !given) {
                    votes.set(i, vote);
                }
                return;
            }
        }
        if (votes.size() < VOTES_MAX) {
            votes.add(vote);
        }
    }

    /** Records a change of this server's role, term or leader. */
    public synchronized void transition(Transition transition) {
        long term = transition.term();
        switch (transition.trigger()) {
            case STARTED -> cause = Election.Trigger.STARTED;
            case FORMED, ELECTION_TIMEOUT -> open(term + 1, Election.Trigger.TIMEOUT);
            case CONNECTION_CLOSED -> open(term + 1, Election.Trigger.CONNECTION_CLOSED);
            case LEADER_TRANSFER -> {
                cause = null; // The transfer overrides any earlier cause.
                candidate(term, Election.Trigger.TRANSFER);
            }
            case PRE_VOTE_WON -> candidate(term, Election.Trigger.TIMEOUT);
            case NO_MAJORITY_CONTACT -> {
                lostLeadership();
                open(term + 1, Election.Trigger.CHECK_QUORUM);
            }
            case REMOVED -> lostLeadership(); // The successor records the cause of the election.
            case VOTED, HIGHER_TERM -> {
                if (self.equals(leader) && cause == null) {
                    lostLeadership();
                }
                open(term, Election.Trigger.OTHER_SERVER);
            }
            case ELECTION_WON, FOUND_LEADER -> {
                if (transition.leader() != null) {
                    found(transition.leader(), term);
                }
            }
        }
    }

    private void lostLeadership() {
        heard = true;
        heardNanos = nanoClock.getAsLong();
    }

    private void candidate(long term, Election.Trigger trigger) {
        Draft open = open(term, trigger);
        if (open != null) {
            if (trigger == Election.Trigger.TRANSFER) {
                open.trigger = trigger;
            }
            add(open.votes, new Vote(term, self, self, false, Vote.Verdict.GRANTED));
        }
    }

    /**
     * Returns the open record for {@code term}, starting one if necessary, or null if that election has ended.
     *
     * @param trigger the cause, or null for a vote, which reveals nothing about this server's own reasons
     */
    private @Nullable Draft open(long term, Election.@Nullable Trigger trigger) {
        if (trigger != null && (cause == null || cause == Election.Trigger.OTHER_SERVER)) {
            cause = trigger;
        }
        if (trigger != null) {
            setHearsayAside(term);
        }
        Draft open = draft;
        if (open != null && open.term > term) {
            return null;
        }
        if (open == null || open.term < term) {
            Election last = last();
            boolean isOver = last != null && (last.term() > term || (last.term() == term && last.leader() != null));
            if (isOver || term <= leaderTerm) {
                return null;
            }
            open = begin(term);
        }
        if (open.trigger == null || open.trigger == Election.Trigger.OTHER_SERVER) {
            open.trigger = cause;
        }
        open.isHearsay &= trigger == null;
        if (open.leader == null) {
            open.closesAtNanos = nanoClock.getAsLong() + quietNanos;
        }
        return open;
    }

    /**
     * Discards an open record for a term after {@code term} if it consists only of votes, so that the earlier election,
     * in which this server takes part, can be recorded. The votes are kept for later.
     */
    private void setHearsayAside(long term) {
        Draft later = draft;
        if (later != null && later.term > term && later.isHearsay && later.attempts == 0) {
            later.votes.forEach(vote -> add(ahead, vote));
            draft = null;
            nextNumber = later.number;
        }
    }

    /**
     * Completes the open record and starts one for {@code term}. A new attempt after an unsuccessful one in the same
     * term reuses that record's number and keeps its votes, because a vote is valid for the entire term.
     */
    private Draft begin(long term) {
        if (draft != null) {
            close(draft);
        }
        Election last = last();
        boolean again = last != null && last.term() == term && last.leader() == null;
        Election before = again ? closed.remove(closed.size() - 1) : null;
        Draft begun = newDraft(term, before, nanoClock.getAsLong());
        draft = begun;
        if (before != null) {
            keepGiven(before, begun);
        }
        // A candidate that is already requesting pre-votes for a later term may still win this one by a late vote.
        closed.stream()
                .filter(over -> over.term() == term && over.leader() == null)
                .forEach(over -> keepGiven(over, begun));
        for (Vote vote : ahead) {
            if (vote.term() == term) {
                add(begun.votes, vote);
            }
        }
        ahead.removeIf(vote -> vote.term() <= term);
        return begun;
    }

    private static void keepGiven(Election over, Draft begun) {
        over.votes().stream().filter(vote -> !vote.preVote()).forEach(vote -> add(begun.votes, vote));
    }

    private Draft newDraft(long term, @Nullable Election before, long now) {
        boolean mayKnowAge = heard && !self.equals(leader);
        return new Draft(
                before == null ? nextNumber++ : before.number(),
                term,
                before == null ? 0 : before.attempts() + 1,
                wallMillis.getAsLong(),
                now,
                leader,
                leaderTerm,
                mayKnowAge ? now - heardNanos : NOT_KNOWN);
    }

    private void found(NodeId found, long term) {
        long now = nanoClock.getAsLong();
        if (!found.equals(leader) || term != leaderTerm) {
            Draft open = draft;
            if (open == null || open.term != term) {
                open = begin(term); // This may complete the record of a failed attempt at a later term.
            }
            if (open.trigger == null) {
                open.trigger = cause;
            }
            open.leader = found;
            open.durationNanos = now - open.beganNanos;
            open.leaderlessNanos = now - heardNanos;
            leader = found;
            leaderTerm = term;
        }
        if (draft != null) {
            draft.closesAtNanos = now + SETTLE_NANOS;
        }
        cause = null;
        heard = true;
        heardNanos = now;
    }

    private void close(Draft open) {
        draft = null;
        keep(electionOf(open));
    }

    private @Nullable Election last() {
        return closed.isEmpty() ? null : closed.get(closed.size() - 1);
    }

    private void keep(Election election) {
        closed.add(election);
        while (closed.size() > KEPT) {
            closed.remove(0);
        }
        sink.keep(election, false);
    }

    private Election electionOf(Draft open) {
        long since = open.beganNanos - Math.max(open.heartbeatAgeNanos, 0) - electionNanosMax;
        long pause = pauses.longestSince(since);
        long commit = commits.longestSince(since);
        Election.Trigger trigger = open.trigger == null ? Election.Trigger.OTHER_SERVER : open.trigger;
        if (self.equals(open.previousLeader) && trigger != Election.Trigger.STARTED) {
            trigger = pause >= stallNanosMin
                    ? Election.Trigger.PAUSE
                    : commit >= stallNanosMin ? Election.Trigger.DISK : trigger;
        }
        return new Election(
                open.number,
                self,
                open.term,
                open.atMillis,
                trigger,
                open.previousLeader,
                open.previousTerm,
                open.leader,
                millis(open.heartbeatAgeNanos),
                millis(pause),
                millis(commit),
                millis(open.durationNanos),
                millis(open.leaderlessNanos),
                open.attempts,
                open.votes);
    }

    private static long millis(long nanos) {
        return nanos < 0 ? NOT_KNOWN : TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
