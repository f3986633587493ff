package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.MemoryState;
import io.balsa.node.Snapshots;
import io.balsa.node.loop.Input;
import io.balsa.raft.EntryId;
import io.balsa.raft.Message;
import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTask;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.snapshot.SnapshotDecoder;
import io.balsa.storage.snapshot.SnapshotEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot I/O of one process. Each chunk takes time and may fail, and the process may crash between chunks. A
 * crash discards an incoming snapshot that is not yet installed.
 */
final class SimulatedSnapshots implements Snapshots {
    private static final class OutgoingSnapshot implements SnapshotEncoder.Source {
        final long index;
        final SnapshotEncoder encoder;
        private final Iterator<Map.Entry<byte[], byte[]>> records;
        private byte[] value = new byte[0];
        private long offset;

        OutgoingSnapshot(MemoryState durable, int chunkBytes) {
            List<Map.Entry<byte[], byte[]>> all = new ArrayList<>();
            durable.scan(new byte[] {0}, null, false, (key, found) -> all.add(Map.entry(key, found)));
            records = all.iterator();
            index = durable.lastApplied();
            encoder = new SnapshotEncoder(this, index, chunkBytes);
        }

        @Override
        public byte @Nullable [] nextKey() {
            if (!records.hasNext()) {
                return null;
            }
            Map.Entry<byte[], byte[]> next = records.next();
            value = next.getValue();
            return next.getKey();
        }

        @Override
        public byte[] value() {
            return value;
        }
    }

    private static final class IncomingSnapshot {
        final SnapshotTransferId transfer;
        final EntryId lastIncluded;
        final NavigableMap<byte[], byte[]> records = new TreeMap<>(Arrays::compareUnsigned);
        final SnapshotDecoder decoder;
        long bytes;

        IncomingSnapshot(Message.InstallSnapshot first) {
            transfer = first.transferId();
            lastIncluded = first.lastIncluded();
            decoder = new SnapshotDecoder(lastIncluded.index(), records::put);
        }
    }

    private final Simulation simulation;
    private final SimulatedServer server;
    private final SimulatedState state;
    private final SplittableRandom random;
    private final Map<SnapshotTransferId, OutgoingSnapshot> outgoing = new TreeMap<>();
    private @Nullable IncomingSnapshot incoming;
    private long readerFreeMicros;
    private long writerFreeMicros;

    SimulatedSnapshots(Simulation simulation, SimulatedServer server, SimulatedState state) {
        this.simulation = simulation;
        this.server = server;
        this.state = state;
        this.random = simulation.snapshotRandom(server.id);
    }

    /** Returns the number of outgoing snapshots that are still open. */
    int openCount() {
        return outgoing.size();
    }

    long receivedBytes() {
        return incoming == null ? 0 : incoming.bytes;
    }

    @Override
    public void start(SnapshotTask task) {
        switch (task) {
            case SnapshotTask.Read read -> readerFreeMicros = later(readerFreeMicros, () -> read(read.transfer()));
            case SnapshotTask.EndRead end ->
                readerFreeMicros = later(readerFreeMicros, () -> outgoing.remove(end.transfer()));
            case SnapshotTask.Store store -> writerFreeMicros = later(writerFreeMicros, () -> store(store.chunk()));
        }
    }

    private long later(long freeMicros, Runnable work) {
        long now = simulation.scheduler.nowMicros();
        long at = Math.max(now, freeMicros) + 1 + random.nextLong(simulation.faults.chunkMaxMicros);
        simulation.scheduler.at(at, () -> {
            SimulatedServer.Incarnation process = server.process();
            if (process == null || process.snapshots != this) {
                return;
            }
            if (chance(simulation.faults.crashDuringSnapshot)) {
                server.crash("during a snapshot");
                return;
            }
            work.run();
        });
        return at;
    }

    private boolean chance(double probability) {
        return !simulation.healed() && probability > 0 && random.nextDouble() < probability;
    }

    private void read(SnapshotTransferId transfer) {
        OutgoingSnapshot snapshot = outgoing.get(transfer);
        // A snapshot from a diverged server could spread the divergence to a majority.
        if (chance(simulation.faults.snapshotFailure) || (snapshot == null && server.durablyDiverged())) {
            report(loop -> loop.snapshotResults().readFailed(transfer));
            return;
        }
        if (snapshot == null) {
            snapshot = new OutgoingSnapshot(state.memory().crash(), simulation.faults.chunkBytes);
            outgoing.put(transfer, snapshot);
            simulation.count("snapshot begun");
        }
        require(!snapshot.encoder.done(), "SnapshotContract", "%s reads %s beyond its end", server.id, transfer);
        ByteBuffer data = snapshot.encoder.next();
        SnapshotChunk chunk =
                new SnapshotChunk(transfer, snapshot.index, snapshot.offset, data, snapshot.encoder.done());
        snapshot.offset += data.remaining();
        report(loop -> loop.snapshotResults().read(chunk));
    }

    private void store(Message.InstallSnapshot chunk) {
        SnapshotTransferId transfer = chunk.transferId();
        if (chunk.offset() == 0) {
            incoming = new IncomingSnapshot(chunk);
        }
        IncomingSnapshot current = incoming;
        try {
            if (chance(simulation.faults.snapshotFailure)) {
                throw new SnapshotDecoder.RefusedException("the disk failed");
            }
            if (current == null || !current.transfer.equals(transfer)) {
                throw new SnapshotDecoder.RefusedException("the first chunk is missing");
            }
            current.decoder.add(chunk.data());
            current.bytes += chunk.data().remaining();
            long offset = current.bytes;
            boolean complete = current.decoder.complete();
            require(
                    complete == chunk.done(),
                    "SnapshotContract",
                    "the data of %s contradicts the done flag of %s",
                    transfer,
                    chunk);
            simulation.count("chunk stored");
            report(loop -> loop.snapshotResults().stored(transfer, offset, complete));
        } catch (SnapshotDecoder.RefusedException refused) {
            simulation.trace.add(() -> server.id + " rejects " + chunk + ": " + refused.getMessage());
            simulation.count("chunk rejected");
            incoming = null;
            report(loop -> loop.snapshotResults().rejected(transfer));
        }
    }

    private void report(Input outcome) {
        server.report(this, outcome);
    }

    @Override
    public void install(SnapshotTransferId transfer, EntryId lastIncluded) {
        IncomingSnapshot complete = incoming;
        require(
                complete != null
                        && complete.decoder.complete()
                        && complete.transfer.equals(transfer)
                        && complete.lastIncluded.equals(lastIncluded),
                "SnapshotContract",
                "%s is incomplete on %s",
                transfer,
                server.id);
        if (complete != null) {
            outgoing.clear();
            incoming = null;
            MemoryState arrived = MemoryState.holding(complete.records, lastIncluded.index());
            server.install(lastIncluded, arrived, random.nextLong(5_000));
        }
    }
}
