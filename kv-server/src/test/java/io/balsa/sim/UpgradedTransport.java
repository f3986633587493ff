package io.balsa.sim;

import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Transport;
import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import java.util.List;

/** Reports command version 4 at first for some seeds, as in a rolling upgrade, so that version 5 starts amid the faults. */
record UpgradedTransport(Transport network, Simulation world) implements Transport {
    @Override
    public void send(List<Envelope> envelopes) {
        network.send(envelopes);
    }

    @Override
    public int commandVersionOf(NodeId server) {
        boolean mixed = world.allows(Feature.MIXED_VERSIONS)
                && world.scheduler.nowMicros() < (world.seed % 4) * Simulation.FAULTS_MICROS / 4;
        return mixed ? 4 : CommandCodec.VERSION;
    }
}
