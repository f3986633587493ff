package io.balsa.report.elections;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import java.util.List;

/** What servers ask each other about elections, and answer. */
final class ElectionFuzzTest implements FuzzTest {
    private static final NodeId N1 = new NodeId(1);

    @Override
    public List<byte[]> examples() {
        List<Vote> votes = List.of(new Vote(7, N1, N1, true, Vote.Verdict.GRANTED));
        Election won = new Election(1, N1, 7, 2, Election.Trigger.TIMEOUT, null, 6, N1, 3, 4, 5, 6, 7, 0, votes, null);
        Election lost =
                new Election(2, N1, 8, 2, Election.Trigger.DISK, N1, 7, null, -1, 4, 5, 6, 7, 9, List.of(), null);
        return List.of(
                ElectionCodec.encode(List.of(won, lost)),
                ElectionCodec.encode(List.of()),
                JournalQuery.of(7).encode(),
                JournalQuery.latest(5).encode());
    }

    @Override
    public void check(byte[] input) {
        try {
            List<Election> elections = ElectionCodec.decode(input);
            assertThat(ElectionCodec.decode(ElectionCodec.encode(elections))).isEqualTo(elections);
        } catch (IllegalArgumentException refused) {
            // As promised.
        }
        try {
            JournalQuery question = JournalQuery.decode(input);
            assertThat(question.encode()).isEqualTo(input);
            assertThat(question.select(List.of())).isEmpty();
        } catch (IllegalArgumentException refused) {
            // As promised.
        }
    }
}
