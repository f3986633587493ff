package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/** Sends a snapshot over a slow link that loses nothing. */
final class SnapshotTransferTest {
    private static final int CHUNKS = 200;
    private static final int TIMEOUT = TestCluster.CONFIG.electionTicksMin();

    @Test
    void oneLateAcknowledgementCausesOnlyAFewDuplicates() {
        assertThat(chunksSent(TIMEOUT * 2 / 5, 3 * TIMEOUT, 0)).isLessThan(CHUNKS + 20);
    }

    @Test
    void chunksMayTakeLongerThanAnElectionTimeout() {
        assertThat(chunksSent(2 * TIMEOUT, 0, 0)).isLessThan(CHUNKS + 20);
    }

    @Test
    void aRespondingFollowerMayTakeLongToVerifyTheSnapshot() {
        assertThat(chunksSent(1, 0, 60 * TIMEOUT)).isLessThanOrEqualTo(CHUNKS + 60);
    }

    private static int chunksSent(int ticksPerChunk, int pauseTicks, int verifyTicks) {
        SnapshotTransfer transfer = new SnapshotTransfer(new SnapshotTransferId(1, 1), TestCluster.CONFIG);
        ArrayDeque<SnapshotChunk> link = new ArrayDeque<>();
        int read = 0;
        int sent = 0;
        int arrived = 0;
        int verified = 0;
        for (int tick = 1; verified <= verifyTicks; tick++) {
            while (transfer.startReading()) {
                transfer.read(
                        new SnapshotChunk(transfer.id, 1, read, ByteBuffer.allocate(1), read == CHUNKS - 1),
                        new EntryId(1, 1));
                read++;
            }
            for (SnapshotChunk chunk = transfer.nextToSend(); chunk != null; chunk = transfer.nextToSend()) {
                link.add(chunk);
                sent++;
            }
            boolean isPaused = tick > 5 * TIMEOUT && tick <= 5 * TIMEOUT + pauseTicks;
            if (!isPaused && tick % ticksPerChunk == 0 && !link.isEmpty()) {
                arrived += link.remove().offset() == arrived ? 1 : 0;
                transfer.stored(Math.min(arrived, CHUNKS - 1));
            }
            verified += arrived == CHUNKS ? 1 : 0;
            transfer.tick();
            assertThat(transfer.expired()).isFalse();
        }
        return sent;
    }
}
