package io.balsa.sim;

import io.balsa.node.Observer;
import io.balsa.raft.Divergence;
import io.balsa.raft.Transition;
import io.balsa.raft.Vote;
import io.balsa.report.elections.ElectionJournal;

/** Forwards the events of a server's Raft loop to its election journal and the simulation's checks. */
final class SimulatedObserver implements Observer {
    private final Simulation simulation;
    private final SimulatedServer server;
    private final ElectionJournal journal;

    SimulatedObserver(Simulation simulation, SimulatedServer server, ElectionJournal journal) {
        this.simulation = simulation;
        this.server = server;
        this.journal = journal;
    }

    @Override
    public void turn(long nanos, int inputs) {
        journal.turn();
    }

    @Override
    public void transition(Transition transition) {
        journal.transition(transition);
        simulation.transition(server, transition);
    }

    @Override
    public void vote(Vote vote) {
        journal.vote(vote);
    }

    @Override
    public void statesDiffer(Divergence found) {
        simulation.divergences.checkReport(server, found);
    }

    @Override
    public void heardFromLeader(long term) {
        journal.heardFromLeader(term);
    }
}
