package io.balsa.server;

import io.balsa.kv.ChangeListener;
import io.balsa.kv.HolderListener;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
import io.balsa.node.RevisionListener;
import io.balsa.node.Snapshots;
import io.balsa.node.Timeouts;
import io.balsa.node.Transport;
import io.balsa.node.TurnBudget;
import io.balsa.node.loop.Compaction;
import io.balsa.node.loop.RaftLoop;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipCodec;
import io.balsa.raft.Raft;
import io.balsa.raft.ReadLeaseConfig;
import io.balsa.server.cluster.ClusterIdentity;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.Store;
import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** The Raft core and the state machine, restored from the store at startup. */
final class ConsensusCore {
    private final ServerConfig config;
    private final Store store;
    private final KvStateMachine stateMachine;
    private final Membership membership;

    /** Restores the state machine, which reports all later changes to {@code changes}. */
    ConsensusCore(ServerConfig config, Store store, ChangeListener changes) {
        this.config = config;
        this.store = store;
        this.stateMachine = new KvStateMachine(store.state(), changes);
        KvStateMachine.RecordedMembership recorded = stateMachine.membership();
        Membership first = store.directory().initialMembership();
        this.membership = recorded != null
                ? MembershipCodec.decode(recorded.index(), recorded.command())
                : first == null ? Membership.NONE : ClusterIdentity.withFoundersUuid(first);
    }

    /** Returns the last applied membership, or else the initial one, or an empty one if the server has neither. */
    Membership membership() {
        return membership;
    }

    long lastApplied() {
        return stateMachine.lastApplied();
    }

    void setHolderListener(HolderListener listener) {
        stateMachine.setHolderListener(listener);
    }

    /** Creates the Raft loop. Call it once. */
    RaftLoop loop(
            Snapshots snapshots,
            Transport transport,
            RevisionListener revisionListener,
            Observer observer,
            TurnBudget budget) {
        // Seed differently at each start: election timeouts must vary, and read IDs must never repeat.
        SplittableRandom random = new SplittableRandom(new SecureRandom().nextLong());
        Raft raft = new Raft(
                config.id(),
                store.directory().id(),
                membership,
                config.timeouts().toConfig().with(readLeases()),
                random,
                store.log().hardState(),
                store.log(),
                store.state().lastApplied());
        return new RaftLoop(
                raft,
                stateMachine,
                new RaftLoop.Disk(
                        store.log(),
                        snapshots,
                        new Compaction(
                                config.compaction().within(store.mapBytes().log())),
                        store.voterRecorder()),
                transport,
                revisionListener,
                observer,
                new RaftLoop.Clocks(System::nanoTime, System::currentTimeMillis),
                config.timeouts(),
                budget,
                random.nextLong());
    }

    /**
     * Creates the read lease settings. Persists the lease duration before any lease is granted, so that a restarted
     * server can honor the grants of its previous run.
     */
    private ReadLeaseConfig readLeases() {
        long leaseGrantMillis = config.readLeases() ? config.timeouts().electionMillisMin() : 0;
        long previousGrantMillis = store.directory().recordLeaseGrant(leaseGrantMillis);
        return new ReadLeaseConfig(
                TimeUnit.MILLISECONDS.toNanos(leaseGrantMillis),
                TimeUnit.MILLISECONDS.toNanos(previousGrantMillis),
                Timeouts.CLOCK_DRIFT_PERCENT);
    }
}
