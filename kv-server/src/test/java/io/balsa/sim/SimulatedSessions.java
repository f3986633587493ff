package io.balsa.sim;

import io.balsa.kv.Command;
import io.balsa.kv.WriteId;
import java.util.SplittableRandom;
import java.util.UUID;

/** Gives write IDs to one client's commands. It often starts a new session, so that old ones are evicted. */
final class SimulatedSessions {
    private final Simulation simulation;
    private final int client;
    private final SplittableRandom random;
    private final boolean isOn;
    private int sessions = 1;
    private long sequence;

    SimulatedSessions(Simulation simulation, int client) {
        this.simulation = simulation;
        this.client = client;
        this.random = new SplittableRandom(31 * simulation.seed + client);
        this.isOn = simulation.allows(Feature.WRITE_SESSIONS) && new SplittableRandom(~simulation.seed).nextBoolean();
    }

    /** In half of the seeds, returns most commands with a write ID. */
    Command maybeSequenced(Command command) {
        if (!isOn || command instanceof Command.Idempotent || random.nextInt(4) == 0) {
            return command;
        }
        sessions += random.nextInt(3) == 0 ? 1 : 0;
        int session = random.nextInt(8) == 0 ? random.nextInt(sessions) : sessions - 1;
        // Pairs of clients share an eviction mark.
        UUID id = new UUID((long) client << 47, session % 40);
        return new Command.Sequenced(new WriteId(id, ++sequence, simulation.committed.lastIndex()), command);
    }
}
