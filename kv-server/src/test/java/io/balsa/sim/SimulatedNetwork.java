package io.balsa.sim;

import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** A network that drops, delays, duplicates and reorders messages. Each direction of a link can be cut separately. */
final class SimulatedNetwork {
    private final Scheduler scheduler;
    private final SplittableRandom random;
    private final FaultProfile faults;
    private final boolean[][] cut;
    private final Consumer<Envelope> deliver;
    private boolean healed;

    SimulatedNetwork(Scheduler scheduler, SplittableRandom random, FaultProfile faults, Consumer<Envelope> deliver) {
        this.scheduler = scheduler;
        this.random = random;
        this.faults = faults;
        this.deliver = deliver;
        this.cut = new boolean[faults.servers + faults.spares + 1][faults.servers + faults.spares + 1];
    }

    /** @param offsetMicros the time that the sender has already spent in its current turn */
    void send(Envelope envelope, long offsetMicros) {
        if (cut[envelope.from().value()][envelope.to().value()] || chance(faults.loss)) {
            return;
        }
        scheduler.in(offsetMicros + delayMicros(), () -> deliver.accept(envelope));
        if (chance(faults.duplication)) {
            // Half of the duplicates arrive much later.
            long late = random.nextBoolean() ? 0 : random.nextLong(faults.stragglerMaxMicros);
            scheduler.in(offsetMicros + late + delayMicros(), () -> deliver.accept(envelope));
        }
    }

    private long delayMicros() {
        if (healed) {
            return faults.healedDelayMicros + random.nextLong(1 + faults.healedDelayMicros / 8);
        }
        if (chance(faults.straggler)) {
            return random.nextLong(faults.stragglerMaxMicros);
        }
        return random.nextLong(faults.delayMinMicros, faults.delayMaxMicros);
    }

    private boolean chance(double probability) {
        return !healed && probability > 0 && random.nextDouble() < probability;
    }

    void cut(NodeId from, NodeId to) {
        cut[from.value()][to.value()] = true;
    }

    void cutBothWays(NodeId one, NodeId other) {
        cut(one, other);
        cut(other, one);
    }

    void heal() {
        for (boolean[] links : cut) {
            Arrays.fill(links, false);
        }
    }

    /** Stops all network faults, leaving only the normal delay. */
    void healPermanently() {
        heal();
        healed = true;
    }
}
