package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.CommandVersions;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Refusal;
import io.balsa.node.StorageException;
import io.balsa.node.Transport;
import io.balsa.node.WriteResult;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipCodec;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a kind of command that is new, and that only this test knows, enters the log of a leader with one follower. */
final class ProposalsTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId FOLLOWER = new NodeId(2);
    private static final int NEXT = CommandVersions.NEWEST + 1;
    private static final ByteBuffer OLD = ByteBuffer.wrap(new byte[] {1, 99});
    private static final ByteBuffer NEW = ByteBuffer.wrap(new byte[] {NEXT, 99});

    private final MemoryLog log = new MemoryLog();
    private final List<WriteResult> results = new ArrayList<>();
    private int ownVersion = NEXT;
    private int followersVersion = CommandVersions.FLOOR;

    private final Transport transport = new Transport() {
        @Override
        public void send(List<Envelope> envelopes) {}

        @Override
        public int commandVersionOf(NodeId server) {
            return server.equals(SELF) ? ownVersion : followersVersion;
        }
    };

    private final RaftLoop loop = TestLoop.ofNewCluster(log, transport, SELF, FOLLOWER);

    private static Input from(Message message) {
        return loop -> loop.receive(List.of(new Envelope(FOLLOWER, SELF, message)));
    }

    private static Input acknowledged(long index) {
        return from(new Message.AppendEntriesReply(1, true, index, 0, EntryId.NONE, 1));
    }

    private void write(ByteBuffer command) {
        loop.turn(List.of(loop -> loop.write(command.duplicate(), 1_000, results::add)));
    }

    private List<LogEntry> entries() {
        return log.read(1, log.last().index(), Long.MAX_VALUE);
    }

    @BeforeEach
    void lead() {
        for (int i = 0; i < 200; i++) {
            loop.turn(List.of(RaftLoop::tick));
        }
        loop.turn(List.of(from(new Message.PreVoteReply(1, true))));
        loop.turn(List.of(from(new Message.RequestVoteReply(1, true))));
        assertThat(loop.status().isLeader()).isTrue();
    }

    private void commitAll() {
        loop.turn(List.of(acknowledged(log.last().index())));
    }

    @Test
    void idleLeaderRaisesTheVersionToTheFloorOnceAfterItsFirstCommit() {
        assertThat(entries()).hasSize(1);
        commitAll();
        commitAll();
        assertThat(entries()).hasSize(2);
        assertThat(entries().get(1).membership().commandVersion()).isEqualTo(CommandVersions.FLOOR);
    }

    @Test
    void historyRaisesTheVersionOnceEveryMemberSupportsUnrecordedValues() {
        commitAll();
        write(CommandCodec.encode(new HistoryCommand.Enable(0, 0)));
        commitAll();
        commitAll();
        assertThat(loop.status().membership().commandVersion()).isEqualTo(CommandVersions.FLOOR);

        followersVersion = CommandVersions.UNRECORDED_VALUES;
        commitAll();
        assertThat(loop.status().membership().commandVersion()).isEqualTo(CommandVersions.UNRECORDED_VALUES);
    }

    @Test
    void clusterWithoutHistoryKeepsItsVersion() {
        followersVersion = NEXT;
        commitAll();
        commitAll();
        commitAll();
        assertThat(loop.status().membership().commandVersion()).isEqualTo(CommandVersions.FLOOR);
    }

    @Test
    void earlyWritesWaitForTheFloorAndKeepTheirOrder() {
        ByteBuffer later = ByteBuffer.wrap(new byte[] {1, 98});
        write(OLD);
        assertThat(entries()).hasSize(1);
        loop.turn(List.of(acknowledged(1), loop -> loop.write(later.duplicate(), 1_000, results::add)));
        assertThat(results).isEmpty();
        assertThat(entries().get(1).kind()).isEqualTo(LogEntry.Kind.MEMBERSHIP);
        assertThat(entries().subList(2, 4)).map(LogEntry::command).containsExactly(OLD, later);
    }

    @Test
    void newCommandVersionIsRejectedUntilEveryMemberSupportsIt() {
        commitAll();
        commitAll();
        write(NEW);
        assertThat(results).containsExactly(new WriteResult.NotApplied(Refusal.NOT_KNOWN_TO_ALL, SELF, 1));
        write(OLD);
        assertThat(entries()).hasSize(3);

        followersVersion = NEXT;
        write(NEW);
        write(NEW);
        assertThat(entries()).hasSize(6);
        assertThat(entries().get(3).membership().commandVersion()).isEqualTo(NEXT);
        assertThat(entries().subList(4, 6)).map(LogEntry::command).containsExactly(NEW, NEW);
        assertThat(loop.status().membership().commandVersion()).isEqualTo(NEXT);
    }

    @Test
    void commandVersionUpgradeWaitsForThePendingMembershipChange() {
        followersVersion = NEXT;
        commitAll();
        write(NEW);
        assertThat(entries()).hasSize(2);
        commitAll();
        assertThat(results).isEmpty();
        assertThat(entries()).hasSize(4);
    }

    @Test
    void serverHaltsWhenTheLogRequiresANewerCommandVersion() {
        followersVersion = NEXT;
        commitAll();
        commitAll();
        write(NEW);
        ownVersion = CommandVersions.NEWEST;
        RaftLoop older = TestLoop.ofNewCluster(log, transport, SELF, FOLLOWER);
        assertThatThrownBy(() -> older.turn(List.of()))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("the cluster uses commands of version " + NEXT)
                .hasMessageContaining("this build supports only up to version " + CommandVersions.NEWEST);
    }

    @Test
    void membershipRequiringNoCommandVersionIsEncodedInFormatVersion1() {
        List<Member> members = List.of(new Member(SELF, Member.Role.VOTER, "d", "host:1"));
        assertThat(MembershipCodec.encode(new Membership(3, "home", members)).get(0))
                .isEqualTo((byte) 1);
        Membership requiring = new Membership(3, "home", 2, members);
        assertThat(MembershipCodec.decode(3, MembershipCodec.encode(requiring))).isEqualTo(requiring);
    }
}
