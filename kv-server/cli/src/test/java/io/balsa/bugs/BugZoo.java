package io.balsa.bugs;

import static io.balsa.bugs.Bug.partitioned;
import static io.balsa.bugs.Bug.scripted;
import static io.balsa.bugs.Bug.seenByClients;
import static io.balsa.bugs.Bug.simulated;

import io.balsa.bugs.Bug.Patch;
import java.util.ArrayList;
import java.util.List;

/** The catalog of planted bugs, based on failures of similar systems and on mistakes found in Balsa. */
public final class BugZoo {
    private BugZoo() {}

    public static List<Bug> all() {
        List<Bug> bugs = new ArrayList<>();
        bugs.addAll(elections());
        bugs.addAll(durability());
        bugs.addAll(FlushBugs.all());
        bugs.addAll(EarlyCommitBugs.all());
        bugs.addAll(replication());
        bugs.addAll(commits());
        bugs.addAll(reads());
        bugs.addAll(FollowerReadBugs.all());
        bugs.addAll(liveness());
        bugs.addAll(limits());
        bugs.addAll(responses());
        bugs.addAll(stateMachine());
        bugs.addAll(TransactionBugs.all());
        bugs.addAll(SnapshotBugs.all());
        bugs.addAll(WriteBufferBugs.all());
        bugs.addAll(DigestBugs.all());
        bugs.addAll(MembershipBugs.changes());
        bugs.addAll(MembershipBugs.wipedDisks());
        bugs.addAll(LeaseBugs.all());
        bugs.addAll(WatchBugs.all());
        bugs.addAll(TtlBugs.all());
        bugs.addAll(RenewalBugs.all());
        bugs.addAll(SessionBugs.all());
        bugs.addAll(StepDownBugs.all());
        bugs.addAll(LockBugs.all());
        bugs.addAll(AccessBugs.all());
        bugs.addAll(UpgradeBugs.all());
        bugs.addAll(HistoryBugs.all());
        bugs.addAll(ClientBugs.all());
        bugs.addAll(ClientSimulationBugs.all());
        bugs.addAll(PartitionBugs.all());
        bugs.addAll(RetryBugs.all());
        bugs.addAll(SlowServerBugs.all());
        bugs.addAll(LogLossBugs.all());
        bugs.addAll(CommitNoticeBugs.all());
        bugs.addAll(SleepBugs.all());
        bugs.addAll(histories());
        return List.copyOf(bugs);
    }

    private static List<Bug> elections() {
        return List.of(
                simulated(
                                "a vote ignores the voter's log",
                                "§5.4.1",
                                "LeaderCompleteness",
                                "StateMachineSafety",
                                "Check")
                        .within(300)
                        .by("raft/VoteRules.java", "candidateLastLog.isAtLeastAsUpToDateAs(raft.log().last())", "true"),
                simulated("a second vote in a term", "5", "OneVotePerTerm", "ElectionSafety")
                        .by(
                                "raft/VoteRules.java",
                                "votedFor != null && !votedFor.equals(candidate)",
                                "votedFor != null && !votedFor.equals(candidate) && votedFor.equals(raft.self())"),
                simulated("the vote is forgotten within its term", "5", "OneVotePerTerm")
                        .by("raft/Raft.java", "if (term > currentTerm()) {\n            hardState", "{ hardState"),
                simulated("the vote is not written", "4", "DurableBeforeSend", "MemoryMatchesDisk")
                        .by(
                                "raft/Raft.java",
                                "hardState.equals(writtenHardState) ? null : hardState,",
                                "hardState.equals(writtenHardState) ? null : new HardState(currentTerm(), null),"),
                simulated("a leadership transfer skips the election", "9", "ElectionSafety", "DurableBeforeSend")
                        .by(
                                "raft/Follower.java",
                                "raft.becomeCandidate(Transition.Trigger.LEADER_TRANSFER);",
                                "raft.becomeLeader();"),
                simulated(
                                "a candidate wins with one vote too few",
                                "§5.2",
                                "ElectionSafety",
                                "CommittedIsOnAMajority",
                                "JournalIsTrue",
                                "Check")
                        .by(
                                "raft/Candidate.java",
                                "if (raft.membership().isMajority(votes)) {",
                                "if (votes.size() >= raft.membership().majority() - 1) {"));
    }

    private static List<Bug> durability() {
        return List.of(
                simulated("votes and acknowledgements are sent before the write", "2", "DurableBeforeSend")
                        .by(
                                "node/loop/RaftLoop.java",
                                "writer.write(ready);\n            send(ready.messagesAfterWrite());",
                                "send(ready.messagesAfterWrite()); writer.write(ready);"),
                simulated("a single server responds before writing", "21", "CommittedIsOnAMajority")
                        .by(
                                new Patch(
                                        "raft/Leader.java",
                                        "        boolean heartbeat = ticksUntilHeartbeat <= 0;",
                                        "        if (peers.isEmpty()) { raft.commitTo(raft.log().lastIndex()); }\n"
                                                + "        boolean heartbeat = ticksUntilHeartbeat <= 0;"),
                                new Patch(
                                        "raft/Raft.java",
                                        "Math.min(commitIndex, log.writtenIndex());",
                                        "commitIndex;")),
                simulated("entries are applied before they are written", "2, 28", "AppliedIsWritten")
                        .by("raft/Raft.java", "Math.min(commitIndex, log.writtenIndex());", "commitIndex;"),
                simulated(
                                "the leader counts sent entries as replicated",
                                "2",
                                "CommittedIsOnAMajority",
                                "Check",
                                "EqualServers",
                                "NoFalseLogLoss")
                        .by(
                                "raft/Progress.java",
                                "moveNextIndex(lastIndex + 1);",
                                "moveNextIndex(lastIndex + 1); matchIndex = lastIndex;"),
                simulated("a restart does not replay entries after the checkpoint", "1", "Check", "EqualStates")
                        .by(
                                "raft/Raft.java",
                                "this.lastApplied = lastApplied;",
                                "this.lastApplied = stored.last().index();"));
    }

    private static List<Bug> replication() {
        return List.of(
                simulated(
                                "a late AppendEntries truncates entries that match",
                                "12",
                                "MemoryMatchesDisk",
                                "AcknowledgementMatchesLeader",
                                "DurableBeforeSend",
                                "CommittedIsOnAMajority",
                                "Check")
                        .by(
                                "raft/RaftLog.java",
                                "            if (contains(entry.id())) {\n                continue;\n            }",
                                "            if (contains(entry.id()) && entry.index() == lastIndex()) { continue; }"),
                simulated("a conflict is replaced in place, and the stale tail stays", "29", "Check", "LogMatching")
                        .by(
                                "raft/RaftLog.java",
                                "                truncateFrom(entry.index());\n            }\n            append(entry);",
                                "                List<LogEntry> tail = entry.index() < lastIndex()"
                                        + " ? List.copyOf(read(entry.index() + 1, lastIndex(), Long.MAX_VALUE))"
                                        + " : List.of();\n"
                                        + "                truncateFrom(entry.index());\n"
                                        + "                append(entry);\n"
                                        + "                for (LogEntry stale : tail) {\n"
                                        + "                    append(stale);\n"
                                        + "                }\n"
                                        + "                continue;\n"
                                        + "            }\n"
                                        + "            append(entry);"),
                simulated("a follower acknowledges its whole log", "12", "AcknowledgementMatchesLeader", "Check")
                        .within(200)
                        .by("raft/Follower.java", "matchIndex,", "log.lastIndex(),"),
                simulated(
                                "AppendEntries skips the log consistency check",
                                "§5.3",
                                "Check",
                                "StateMachineSafety",
                                "NoHoleInTheLog",
                                "LogMatching",
                                "AcknowledgementMatchesLeader")
                        .by(
                                "raft/Follower.java",
                                "if (!log.contains(prevLog)) {",
                                "if (prevLog.index() > log.lastIndex()) {"),
                simulated(
                                "the log cache evicts one entry too many",
                                "28",
                                "MemoryMatchesDisk",
                                "Check",
                                "NoHoleInTheLog",
                                "NoException")
                        .by(
                                "raft/RaftLog.java",
                                "        firstCachedIndex += drop;",
                                "        firstCachedIndex += drop == 0 ? 0 : drop - 1;"),
                simulated("a probe is resent in every loop iteration", "multiplied messages", "WindowsAreBounded")
                        .by("raft/Leader.java", "if (!progress.startProbe()) {", "if (false) {"));
    }

    private static List<Bug> commits() {
        return List.of(
                simulated("an older term's entry is committed by counting", "6", "LeaderCommitsOwnTerm")
                        .within(200)
                        .by(
                                "raft/Leader.java",
                                "quorumIndex > raft.commitIndex() && raft.log().termAt(quorumIndex) == raft.currentTerm()",
                                "quorumIndex > raft.commitIndex()"),
                simulated(
                                "an empty AppendEntries commits unverified entries",
                                "13",
                                "StateMachineSafety",
                                "CommittedIsOnAMajority")
                        .within(300)
                        .by(
                                "raft/Follower.java",
                                "raft.commitTo(Math.min(request.leaderCommit(), matchIndex));",
                                "raft.commitTo(Math.min(request.leaderCommit(), log.lastIndex()));"),
                simulated("half of the servers are a majority", "§5.3", "CommittedIsOnAMajority")
                        .by(
                                "raft/Membership.java",
                                "return reached[reached.length - majority()];",
                                "return reached[reached.length - Math.max(1, reached.length / 2)];"));
    }

    private static List<Bug> reads() {
        return List.of(
                simulated(
                                "a read is confirmed before a commit in the current term",
                                "7",
                                "ReadsAreFresh",
                                "ReadIndexIsFresh")
                        .within(300)
                        .by("raft/Leader.java", "if (!hasCommittedInCurrentTerm()) {", "if (false) {"),
                simulated("a deposed leader serves reads without a quorum", "26", "ReadsAreFresh")
                        .within(300)
                        .by(
                                "raft/Leader.java",
                                "        } else {\n            reads.add(read);",
                                "        } else if (from.equals(raft.self())) { raft.readConfirmed(id, read.readIndex());"
                                        + " } else { reads.add(read);"),
                simulated(
                                "a heartbeat from before the read confirms it",
                                "9, 26",
                                "ReadsAreFresh",
                                "ReadIndexIsFresh",
                                "ReadsHaveAQuorum")
                        .within(300)
                        .by("raft/PendingReads.java", "new Waiting(read, round + 1)", "new Waiting(read, round)"),
                scripted(
                                "a rejection in a new term confirms a read from an old term",
                                "8",
                                "10-stale-response-confirms-no-read.txt")
                        .by(
                                new Patch(
                                        "raft/Raft.java",
                                        "case Message.AppendEntries _ ->",
                                        "case Message.AppendEntries request ->"),
                                new Patch(
                                        "raft/Raft.java",
                                        "AppendEntriesReply(currentTerm(), false, 0, 0, EntryId.NONE, 0)",
                                        "AppendEntriesReply(currentTerm(), false, 0, 0, EntryId.NONE, request.round())")),
                simulated("read IDs are reused after a restart", "8", "ReadIndexIsFresh", "ReadsAreFresh")
                        .within(500)
                        .by("node/loop/RaftLoop.java", ", firstReadId);", ", 1);"),
                simulated("a read accepts the response to another read", "8", "ReadsAreFresh", "ReadsFollowTheLog")
                        .within(300)
                        .by(
                                "node/read/WaitingReads.java",
                                "!batch.confirmed() && batch.ids.contains(id)",
                                "!batch.confirmed()"),
                simulated("a read does not wait until its index is applied", "§8", "ReadsAreFresh")
                        .by(
                                "node/read/WaitingReads.java",
                                "batch.confirmed() && batch.readIndex <= lastApplied",
                                "batch.confirmed()"));
    }

    private static List<Bug> liveness() {
        return List.of(
                simulated("responses to earlier attempts of a read are ignored", "slow network", "Progress")
                        .within(200)
                        .by(
                                "node/read/WaitingReads.java",
                                "batch.ids.contains(id)",
                                "batch.ids.get(batch.ids.size() - 1) == id"),
                scripted("a pre-vote increments the term", "14", "06-pre-vote-of-a-partitioned-server.txt")
                        .by(
                                "raft/Raft.java",
                                "        PreCandidate preCandidate = new PreCandidate(this, trigger == Trigger.CONNECTION_CLOSED);",
                                "        hardState = new HardState(currentTerm() + 1, null);\n"
                                        + "        PreCandidate preCandidate = new PreCandidate(this, trigger == Trigger.CONNECTION_CLOSED);"),
                scripted("a stale leader is not informed of the new term", "14", "11-higher-term-server-rejoins.txt")
                        .by(
                                "raft/Raft.java",
                                "sendAfterWrite(from, new Message.AppendEntriesReply(currentTerm(), false, 0, 0, EntryId.NONE, 0));",
                                "{}"),
                scripted("a live leader is disturbed by candidates", "15", "12-partial-partition-keeps-leader.txt")
                        .by(
                                new Patch("raft/VoteRules.java", "if (raft.hasLiveLeader()) {", "if (false) {"),
                                new Patch("raft/Raft.java", "voteRules.ignores(vote)", "false")),
                partitioned("a leader without a majority does not step down", "15")
                        .by("raft/Leader.java", "if (hasLostMajority()) {", "if (false) {"),
                scripted("a failed leadership transfer blocks proposals forever", "9", "05-leadership-transfer.txt")
                        .by("raft/LeadershipTransfer.java", "--ticksUntilTimeout > 0", "--ticksUntilTimeout > -1_000"),
                scripted("a candidate gives up at the first rejection", "14", "13-candidate-waits-for-late-vote.txt")
                        .by(
                                "raft/Candidate.java",
                                "if (!rejections.isEmpty() && possibleVotes < raft.membership().majority()) {",
                                "if (!rejections.isEmpty()) {"),
                scripted("a follower does not yield to an earlier candidate", "14", "14-simultaneous-pre-votes.txt")
                        .by("raft/Follower.java", "&& !electionDeferred", "&& false"),
                scripted("neither of two simultaneous candidates yields", "14", "14-simultaneous-pre-votes.txt")
                        .by("raft/PreCandidate.java", "if (mayYield && ", "if (false && "),
                scripted(
                                "a candidate waits for the vote of a dead server",
                                "14",
                                "15-split-vote-after-leader-crash.txt")
                        .by("raft/Candidate.java", "|| raft.isDisconnected(voter)", "|| false"),
                scripted(
                                "the election timeout does not back off after a false alarm",
                                "14",
                                "32-timeout-backoff-after-false-alarm.txt")
                        .by("raft/AdaptiveElectionTimeout.java", "ticksSinceFalseAlarm < backoffTicks", "false"),
                scripted(
                                "the election timeout ignores past heartbeat gaps",
                                "14",
                                "33-heartbeat-gap-raises-timeout.txt")
                        .by(
                                "raft/AdaptiveElectionTimeout.java",
                                "int gap = Math.max(longestGap, previousWindowLongestGap);",
                                "int gap = 0;"),
                simulated("a candidate never retries its election", "14", "LeaderAfterHealing", "Progress")
                        .within(300)
                        .from(61)
                        .by(
                                "raft/Candidate.java",
                                "            raft.becomePreCandidate(Transition.Trigger.ELECTION_TIMEOUT);",
                                "            ticksUntilNextElection = 1_000_000;"));
    }

    private static List<Bug> limits() {
        return List.of(
                simulated("applied entries still count towards the backlog", "22", "Progress", "UnappliedIsBounded")
                        .by("raft/Leader.java", "unappliedBytes -= entry.sizeBytes();", ""),
                simulated("an overloaded leader keeps accepting proposals", "22", "UnappliedIsBounded")
                        .by("raft/Leader.java", "if (unappliedBytes >= limit) {", "if (false) {"),
                simulated("message size is unbounded", "22", "MessagesAreBounded")
                        .by(
                                "raft/RaftLog.java",
                                "&& (to == from || bytes + cached.get(to).sizeBytes() <= bytesMax)",
                                ""),
                simulated("the replication window is unbounded", "22", "WindowsAreBounded")
                        .by(
                                "raft/Progress.java",
                                "return isStreaming() && window.size() < config.windowMessagesMax() && windowBytes <"
                                        + " config.windowBytesMax();",
                                "return isStreaming();"));
    }

    private static List<Bug> responses() {
        return List.of(
                simulated(
                                "a write gets the result of another entry at its index",
                                "17",
                                "AcknowledgedWritesAreCommitted")
                        .within(200)
                        .by(
                                "node/write/PendingWrites.java",
                                "if (write.id.equals(id)) {",
                                "if (write.id.index() == id.index()) {"),
                simulated("an unknown outcome is reported as not applied", "17", "NotAppliedIsNeverApplied")
                        .by(
                                "node/write/PendingWrites.java",
                                "new WriteResult.Unknown(reason, leader, term)",
                                "new WriteResult.NotApplied(Refusal.NOT_LEADER, leader, term)"),
                simulated("a write that timed out is completed twice", "35", "ExactlyOneResponse")
                        .by("node/write/PendingWrites.java", "                iterator.remove();\n", ""),
                simulated(
                                "a write that found no leader in time is proposed nevertheless",
                                "17",
                                "ExactlyOneResponse",
                                "NotAppliedIsNeverApplied")
                        .by(
                                "node/write/HeldWrites.java",
                                "write.leaderDeadlineTick() <= tick && expired.add(write)",
                                "write.leaderDeadlineTick() <= tick && expired.add(write) && false"),
                simulated(
                                "held writes are dropped when another server is elected",
                                "35",
                                "ExactlyOneResponse",
                                "Progress")
                        .by(
                                "node/write/HeldWrites.java",
                                "            listener.accept(held.removeFirst(), proposal);",
                                "            if (proposal instanceof Proposal.Accepted) { listener.accept(held.removeFirst(), proposal); }"
                                        + " else { held.clear(); }"),
                simulated("reads are forgotten when the leader changes", "35", "ExactlyOneResponse", "Progress")
                        .within(200)
                        .by(
                                "node/read/WaitingReads.java",
                                "void requestReadIndex(long tick, boolean leaderFound) {\n",
                                "void requestReadIndex(long tick, boolean leaderFound) { if (leaderFound) { batches.clear(); }\n"));
    }

    private static List<Bug> stateMachine() {
        return List.of(
                simulated("a retry is applied again", "22", "OutcomesFollowTheLog", "Linearizability")
                        .by(
                                "kv/machine/KvStateMachine.java",
                                "idempotency.applyOnce(idempotent, bytes, user, () -> dispatch(idempotent.command()))",
                                "dispatch(idempotent.command())"),
                simulated(
                                "a restart forgets which idempotency keys are the oldest",
                                "23",
                                "EqualStates",
                                "Check",
                                "NoDivergence",
                                "OutcomesFollowTheLog")
                        .by(
                                "kv/machine/IdempotencyTable.java",
                                "byte[] counters = records.get(Tables.IDEMPOTENCY_COUNTERS);",
                                "byte[] counters = null;"),
                simulated(
                                "a restart forgets the revision",
                                "1",
                                "EqualStates",
                                "OutcomesFollowTheLog",
                                "ReadsFollowTheLog",
                                "ReadsAreFresh",
                                "NoDivergence")
                        .by(
                                "kv/machine/Revision.java",
                                "last = stored == null ? 0 : Tables.number(stored, 0);",
                                "last = 0;"),
                simulated(
                                "reads modify a server's state",
                                "23",
                                "ReadsAreCommitted",
                                "EqualStates",
                                "OutcomesFollowTheLog",
                                "NoDivergence")
                        .by(
                                new Patch("kv/machine/Revision.java", "private long last;", "long last;"),
                                new Patch(
                                        "kv/machine/KvStateMachine.java",
                                        "        return queries.slice(query, workMax);",
                                        "        revision.last += query instanceof Query.Page ? 1 : 0;\n"
                                                + "        return queries.slice(query, workMax);")));
    }

    /** Returns bugs that are run again with only the client-side checks enabled. */
    private static List<Bug> histories() {
        return List.of(
                seenByClients("(seen by clients) a deposed leader serves reads without a quorum", "26")
                        .within(300)
                        .by(
                                "raft/Leader.java",
                                "        } else {\n            reads.add(read);",
                                "        } else if (from.equals(raft.self())) { raft.readConfirmed(id, read.readIndex());"
                                        + " } else { reads.add(read);"),
                seenByClients("(seen by clients) a read does not wait until its index is applied", "§8")
                        .by(
                                "node/read/WaitingReads.java",
                                "batch.confirmed() && batch.readIndex <= lastApplied",
                                "batch.confirmed()"),
                seenByClients("(seen by clients) a read is confirmed before a commit in the current term", "7")
                        .within(300)
                        .by("raft/Leader.java", "if (!hasCommittedInCurrentTerm()) {", "if (false) {"),
                seenByClients("(seen by clients) a write gets the result of another entry at its index", "17")
                        .within(300)
                        .by(
                                "node/write/PendingWrites.java",
                                "if (write.id.equals(id)) {",
                                "if (write.id.index() == id.index()) {"),
                seenByClients("(seen by clients) an unknown outcome is reported as not applied", "17")
                        .by(
                                "node/write/PendingWrites.java",
                                "new WriteResult.Unknown(reason, leader, term)",
                                "new WriteResult.NotApplied(Refusal.NOT_LEADER, leader, term)"),
                seenByClients("(seen by clients) a retry is applied again", "22")
                        .by(
                                "kv/machine/KvStateMachine.java",
                                "idempotency.applyOnce(idempotent, bytes, user, () -> dispatch(idempotent.command()))",
                                "dispatch(idempotent.command())"),
                seenByClients("(seen by clients) a late retry is applied again", "22")
                        .within(500)
                        .from(185)
                        .by(
                                "kv/machine/IdempotencyTable.java",
                                "return since < new Attempt(oldest)",
                                "return 0 > new Attempt(oldest)"),
                seenByClients("(seen by clients) half of the servers are a majority", "§5.3")
                        .by(
                                "raft/Membership.java",
                                "return reached[reached.length - majority()];",
                                "return reached[reached.length - Math.max(1, reached.length / 2)];"));
    }
}
