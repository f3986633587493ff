package io.balsa.sim;

import io.balsa.kv.CommandVersions;
import io.balsa.node.Transport;
import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import java.util.List;

/**
 * Simulates a rolling upgrade for some seeds: peers report command version 4 at first, and the current version later in
 * the fault phase.
 */
record UpgradedTransport(Transport network, Simulation simulation) implements Transport {
    @Override
    public void send(List<Envelope> envelopes) {
        network.send(envelopes);
    }

    @Override
    public int commandVersionOf(NodeId server) {
        boolean mixed = simulation.allows(Feature.MIXED_VERSIONS)
                && simulation.scheduler.nowMicros() < (simulation.seed % 4) * Simulation.FAULTS_MICROS / 4;
        return mixed ? 4 : CommandVersions.NEWEST;
    }
}
