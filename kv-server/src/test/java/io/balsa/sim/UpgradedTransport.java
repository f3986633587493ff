package io.balsa.sim;

import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Transport;
import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import java.util.List;

/** Reports command version 4 at first for some seeds, as in a rolling upgrade, so that version 5 starts amid the faults. */
record UpgradedTransport(Transport network, Scheduler scheduler, long seed) implements Transport {
    /** Planted bugs are pinned to lower seeds. */
    static final long FIRST_SEED = 10_001;

    @Override
    public void send(List<Envelope> envelopes) {
        network.send(envelopes);
    }

    @Override
    public int commandVersionOf(NodeId server) {
        boolean mixed = seed >= FIRST_SEED && scheduler.nowMicros() < (seed % 4) * Simulation.FAULTS_MICROS / 4;
        return mixed ? 4 : CommandCodec.VERSION;
    }
}
