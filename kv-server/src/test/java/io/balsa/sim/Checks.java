package io.balsa.sim;

import io.balsa.node.NodeStatus;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Transition;
import io.balsa.report.elections.Election;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Callbacks at the points where a server could violate an invariant. The default methods check nothing. */
interface Checks {
    default void started(SimulatedServer server, SimulatedServer.Incarnation process) {}

    /** Checks newly committed entries. May be called at any point in a turn. */
    default void observe(SimulatedServer server, SimulatedServer.Incarnation process) {}

    /**
     * Called after each turn.
     *
     * @param completed false if the process crashed during the turn
     */
    default void turnEnded(SimulatedServer server, SimulatedServer.Incarnation process, boolean completed) {}

    default void transition(SimulatedServer server, Transition transition) {}

    /** Called before each write to the log. */
    default void writing(SimulatedServer server, @Nullable HardState changed, List<LogEntry> written) {}

    /** Checks a server's election journal after the cluster has recovered. */
    default void journal(SimulatedServer server, NodeStatus status, List<Election> elections) {}

    default void applied(SimulatedServer server, SimulatedServer.Incarnation process, long index) {}

    /** Called when the applied state has become durable. */
    default void checkpointed(SimulatedServer server, SimulatedServer.Incarnation process) {}

    /** Called after a snapshot has replaced the state, and before the log is reset. */
    default void installed(
            SimulatedServer server, SimulatedServer.Incarnation process, EntryId lastIncluded, long appliedBefore) {}

    /** Called before each message is sent. */
    default void sending(SimulatedServer server, Envelope envelope) {}

    /** Called after a batch of messages has been sent. */
    default void sent(SimulatedServer server, List<Envelope> envelopes) {}

    default void received(SimulatedServer server, Envelope envelope) {}
}
