package io.balsa.report.elections;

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
    public static final int RECORDS_MAX = 1_000;

    /** Receives completed records. Called on the Raft thread, so it must not wait for the disk. */
    @FunctionalInterface
    public interface Sink {
        /**
         * Stores a completed record, replacing any earlier one with the same number.
         *
         * @param amended whether the record was stored before and only a late vote has been added
         */
        void store(Election election, boolean amended);
    }

    private static final int VOTES_MAX = 64;

    /**
     * How long an election record stays open after the winner is known, to include late votes and a process pause that
     * is reported late.
     */
    private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long UNKNOWN = -1;

    /** An election record that may still change. */
    private final class Draft {
        final long number;
        final long term;
        final int attempts;
        final long atMillis;
        final long startNanos;
        final List<Vote> votes = new ArrayList<>();
        final @Nullable NodeId previousLeader;
        final long previousTerm;
        final long heartbeatAgeNanos;
        Election.@Nullable Trigger trigger;
        /** Whether this server knows of the election only from votes, and has not changed its own role or term. */
        boolean onlyFromVotes = true;

        @Nullable
        NodeId leader;

        long durationNanos = UNKNOWN;
        long leaderlessNanos = UNKNOWN;
        long closesAtNanos;

        @Nullable
        Handover handover;

        Draft(long term, @Nullable Election previousAttempt) {
            this.term = term;
            number = previousAttempt == null ? nextNumber++ : previousAttempt.number();
            attempts = previousAttempt == null ? 0 : previousAttempt.attempts() + 1;
            startNanos = nanoClock.getAsLong();
            atMillis = wallMillis.getAsLong();
            previousLeader = ElectionJournal.this.leader;
            previousTerm = leaderTerm;
            boolean mayKnowAge = hadLeaderContact && !self.equals(previousLeader);
            heartbeatAgeNanos = mayKnowAge ? startNanos - leaderContactNanos : UNKNOWN;
        }
    }

    private final NodeId self;
    private final LongSupplier nanoClock;
    private final LongSupplier wallMillis;
    private final PauseHistory pauses;
    private final PauseHistory commits;
    private final Sink sink;
    /** The shortest process pause or log write that may have cost a leader its leadership. */
    private final long stallNanosMin;

    private final long electionNanosMax;
    private final long idleTimeoutNanos;
    private final ArrayList<Election> completed = new ArrayList<>();

    /** Pre-votes for a term after that of the election being recorded, held until that term's record is started. */
    private final List<Vote> laterTermVotes = new ArrayList<>();

    private long nextNumber = 1;
    private @Nullable Draft draft;
    private @Nullable NodeId leader;
    private long leaderTerm;
    private boolean hadLeaderContact;
    private long leaderContactNanos;
    private @Nullable Handover handover;
    private long handoverNanos;
    private long transferTerm;
    /** The reason why there is no leader, or null while there is one. */
    private Election.@Nullable Trigger cause;

    /**
     * Creates a journal that continues from stored records.
     *
     * @param stored the stored records, oldest first
     * @param nanoClock a monotonic clock
     * @param wallMillis the wall clock, used only for display
     * @param pauses the recent pauses of this process
     * @param commits the durations of recent log commits
     */
    public ElectionJournal(
            NodeId self,
            Timeouts timeouts,
            List<Election> stored,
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
        // A stall can start just before a heartbeat is due. It can then trigger an election even if it is one heartbeat
        // interval shorter than the election timeout.
        stallNanosMin = TimeUnit.MILLISECONDS.toNanos(timeouts.electionMillisMin() - timeouts.heartbeatMillis());
        electionNanosMax = TimeUnit.MILLISECONDS.toNanos(timeouts.electionMillisMax());
        idleTimeoutNanos = Math.max(TimeUnit.SECONDS.toNanos(2), 2 * electionNanosMax);
        for (Election election : stored) {
            completed.add(election);
            nextNumber = Math.max(nextNumber, election.number() + 1);
            if (election.leader() != null) {
                leader = election.leader();
                leaderTerm = election.term();
            }
        }
        leaderContactNanos = nanoClock.getAsLong();
    }

    /** Returns all records, oldest first. The last election may still be in progress. */
    public synchronized List<Election> elections() {
        List<Election> all = new ArrayList<>(completed);
        if (draft != null) {
            all.add(electionOf(draft));
        }
        return all;
    }

    /**
     * Records contact with the known leader. A new leader's first message is reported before its {@link #transition},
     * which still needs the time of the last contact with the previous leader.
     */
    public synchronized void heardFromLeader(long term) {
        if (term == leaderTerm) {
            hadLeaderContact = true;
            leaderContactNanos = nanoClock.getAsLong();
        }
    }

    /** Returns the time since the last message from a leader, or since this server became the leader or started. */
    public synchronized long leaderContactMillis() {
        return millis(nanoClock.getAsLong() - leaderContactNanos);
    }

    /** Returns the last term in which this server campaigned because the leader asked it to, or 0. */
    public synchronized long transferTerm() {
        return transferTerm;
    }

    /** Records why this leader is about to transfer leadership. Any thread may call it. */
    public synchronized void handingOver(Handover decided) {
        handover = decided;
        handoverNanos = nanoClock.getAsLong();
    }

    /** Completes the election record in progress if its deadline has passed. Called regularly by the Raft thread. */
    public synchronized void turn() {
        if (draft != null && nanoClock.getAsLong() - draft.closesAtNanos >= 0) {
            close(draft);
        }
    }

    public synchronized void vote(Vote vote) {
        Draft undecided = draft;
        if (vote.preVote() && undecided != null && undecided.leader == null && undecided.term < vote.term()) {
            add(laterTermVotes, vote);
            return;
        }
        Draft open = open(vote.term(), null);
        if (open != null) {
            add(open.votes, vote);
            return;
        }
        // The vote belongs to an election whose record is already complete. This can happen even to a vote from the
        // current iteration of the Raft loop: an iteration may end several elections, and it reports its role changes
        // before its votes.
        for (int i = completed.size() - 1; i >= 0 && completed.get(i).term() >= vote.term(); i--) {
            Election past = completed.get(i);
            if (past.term() == vote.term()) {
                List<Vote> votes = new ArrayList<>(past.votes());
                add(votes, vote);
                completed.set(i, past.with(votes, past.handover()));
                sink.store(completed.get(i), true);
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
                boolean granted = known.verdict() == Vote.Verdict.GRANTED && !known.preVote();
                if (vote.verdict() != Vote.Verdict.ASKED && !granted) {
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
                transferTerm = term;
                cause = null; // The transfer overrides any earlier cause.
                becameCandidate(term, Election.Trigger.TRANSFER);
            }
            case PRE_VOTE_WON -> becameCandidate(term, Election.Trigger.TIMEOUT);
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
                    leaderFound(transition.leader(), term);
                }
            }
        }
    }

    private void lostLeadership() {
        hadLeaderContact = true;
        leaderContactNanos = nanoClock.getAsLong();
    }

    private void becameCandidate(long term, Election.Trigger trigger) {
        Draft open = open(term, trigger);
        if (open != null) {
            if (trigger == Election.Trigger.TRANSFER) {
                open.trigger = trigger;
            }
            add(open.votes, new Vote(term, self, self, false, Vote.Verdict.GRANTED));
        }
    }

    /**
     * Returns the record in progress for {@code term}, starting one if necessary, or null if that election has ended.
     *
     * @param trigger the cause of the election, or null if the event is a vote, which does not reveal a cause
     */
    private @Nullable Draft open(long term, Election.@Nullable Trigger trigger) {
        if (trigger != null && (cause == null || cause == Election.Trigger.OTHER_SERVER)) {
            cause = trigger;
        }
        if (trigger != null) {
            deferVoteOnlyDraft(term);
        }
        Draft open = draft;
        if (open != null && open.term > term) {
            return null;
        }
        if (open == null || open.term < term) {
            Election last = last();
            boolean hasEnded = last != null && (last.term() > term || (last.term() == term && last.leader() != null));
            if (hasEnded || term <= leaderTerm) {
                return null;
            }
            open = begin(term);
        }
        if (open.trigger == null || open.trigger == Election.Trigger.OTHER_SERVER) {
            open.trigger = cause;
        }
        open.onlyFromVotes &= trigger == null;
        if (open.leader == null) {
            open.closesAtNanos = nanoClock.getAsLong() + idleTimeoutNanos;
        }
        return open;
    }

    /**
     * Makes way for recording the election of {@code term}. If the unfinished record belongs to a later term and
     * contains only votes, it is discarded. Its votes are saved until that later term is recorded.
     */
    private void deferVoteOnlyDraft(long term) {
        Draft later = draft;
        if (later != null && later.term > term && later.onlyFromVotes && later.attempts == 0) {
            later.votes.forEach(vote -> add(laterTermVotes, vote));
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
        boolean isRetry = last != null && last.term() == term && last.leader() == null;
        Election previousAttempt = isRetry ? completed.removeLast() : null;
        Draft started = new Draft(term, previousAttempt);
        draft = started;
        if (self.equals(leader) && term == leaderTerm + 1 && started.startNanos - handoverNanos <= idleTimeoutNanos) {
            started.handover = handover;
        }
        if (previousAttempt != null) {
            copyVotes(previousAttempt, started);
        }
        // Copy the votes from earlier records of this term. A candidate that has already started a pre-vote for the
        // next term can still win this one if a delayed vote arrives.
        completed.stream()
                .filter(past -> past.term() == term && past.leader() == null)
                .forEach(past -> copyVotes(past, started));
        for (Vote vote : laterTermVotes) {
            if (vote.term() == term) {
                add(started.votes, vote);
            }
        }
        laterTermVotes.removeIf(vote -> vote.term() <= term);
        return started;
    }

    private static void copyVotes(Election past, Draft started) {
        past.votes().stream().filter(vote -> !vote.preVote()).forEach(vote -> add(started.votes, vote));
    }

    private void leaderFound(NodeId newLeader, long term) {
        long now = nanoClock.getAsLong();
        if (!newLeader.equals(leader) || term != leaderTerm) {
            Draft open = draft;
            if (open == null || open.term != term) {
                open = begin(term); // This completes any open record, even one of a failed election in a later term.
            }
            if (open.trigger == null) {
                open.trigger = cause;
            }
            open.leader = newLeader;
            open.durationNanos = now - open.startNanos;
            open.leaderlessNanos = now - leaderContactNanos;
            leader = newLeader;
            leaderTerm = term;
            handover = null;
        }
        if (draft != null) {
            draft.closesAtNanos = now + SETTLE_NANOS;
        }
        cause = null;
        hadLeaderContact = true;
        leaderContactNanos = now;
    }

    private void close(Draft open) {
        draft = null;
        store(electionOf(open));
    }

    private @Nullable Election last() {
        return completed.isEmpty() ? null : completed.getLast();
    }

    private void store(Election election) {
        completed.add(election);
        while (completed.size() > RECORDS_MAX) {
            completed.removeFirst();
        }
        sink.store(election, false);
    }

    private Election electionOf(Draft open) {
        long since = open.startNanos - Math.max(open.heartbeatAgeNanos, 0) - electionNanosMax;
        long pause = pauses.longestSince(since);
        long commit = commits.longestSince(since);
        Election.Trigger trigger = open.trigger == null ? Election.Trigger.OTHER_SERVER : open.trigger;
        if (open.handover != null && open.handover.target().equals(open.leader)) {
            trigger = Election.Trigger.TRANSFER;
        } else if (self.equals(open.previousLeader) && trigger != Election.Trigger.STARTED) {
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
                open.votes,
                open.handover);
    }

    private static long millis(long nanos) {
        return nanos < 0 ? UNKNOWN : TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
