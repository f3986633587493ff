package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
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
    private static final ByteBuffer OLD = ByteBuffer.wrap(new byte[] {1, 99});
    private static final ByteBuffer NEW = ByteBuffer.wrap(new byte[] {2, 99});

    private final MemoryLog log = new MemoryLog();
    private final List<WriteResult> results = new ArrayList<>();
    private int ownVersion = 2;
    private int followersVersion = 1;

    private final Transport transport = new Transport() {
        @Override
        public void send(List<Envelope> envelopes) {}

        @Override
        public int commandVersionOf(NodeId server) {
            return server.equals(SELF) ? ownVersion : followersVersion;
        }
    };

    private final RaftLoop loop =
            TestLoop.of(new KvStateMachine(new MemoryState()), log, transport, new Observer() {}, SELF, FOLLOWER);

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

    @Test
    void newCommandVersionIsRejectedUntilEveryMemberSupportsIt() {
        loop.turn(List.of(acknowledged(1)));
        write(NEW);
        assertThat(results).containsExactly(new WriteResult.NotApplied(Refusal.NOT_KNOWN_TO_ALL, SELF, 1));
        write(OLD);
        assertThat(entries()).hasSize(2);

        loop.turn(List.of(acknowledged(2)));
        followersVersion = 2;
        write(NEW);
        write(NEW);
        assertThat(entries()).hasSize(5);
        // In front of the first one the log says what is required from there on.
        LogEntry required = entries().get(2);
        assertThat(required.kind()).isEqualTo(LogEntry.Kind.MEMBERSHIP);
        assertThat(required.membership().commandVersion()).isEqualTo(2);
        assertThat(entries().get(3).command()).isEqualTo(NEW);
        assertThat(entries().get(4).command()).isEqualTo(NEW);
        assertThat(loop.status().membership().commandVersion()).isEqualTo(2);
    }

    @Test
    void commandVersionUpgradeWaitsForThePendingMembershipChange() {
        followersVersion = 2;
        write(NEW);
        assertThat(results).containsExactly(new WriteResult.NotApplied(Refusal.BUSY, SELF, 1));
        loop.turn(List.of(acknowledged(1)));
        write(NEW);
        assertThat(entries()).hasSize(3);
    }

    @Test
    void serverHaltsWhenTheLogRequiresANewerCommandVersion() {
        loop.turn(List.of(acknowledged(1)));
        followersVersion = 2;
        write(NEW);
        ownVersion = 1;
        RaftLoop older =
                TestLoop.of(new KvStateMachine(new MemoryState()), log, transport, new Observer() {}, SELF, FOLLOWER);
        assertThatThrownBy(() -> older.turn(List.of()))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("the cluster uses commands of version 2")
                .hasMessageContaining("this build supports only up to version 1");
    }

    @Test
    void membershipRequiringNoCommandVersionIsEncodedInFormatVersion1() {
        List<Member> members = List.of(new Member(SELF, Member.Role.VOTER, "d", "host:1"));
        assertThat(MembershipCodec.encode(new Membership(3, "home", members)).get(0))
                .isEqualTo((byte) 1);
        Membership requiring = new Membership(3, "home", 2, members);
        assertThat(MembershipCodec.decode(3, MembershipCodec.encode(requiring))).isEqualTo(requiring);
    }

    private int versionAfter(Command command) {
        loop.turn(List.of(acknowledged(log.last().index())));
        write(CommandCodec.encode(command));
        assertThat(entries().get(entries().size() - 1).command()).isEqualTo(CommandCodec.encode(command));
        return loop.status().membership().commandVersion();
    }

    @Test
    void authenticatedWriteUpgradesToCommandVersion5OnceAllMembersSupportIt() {
        Command authenticated = new Command.Authenticated(Credential.SERVER, new LeaseCommand.Revoke(1));
        ownVersion = 5;
        followersVersion = 4;
        assertThat(versionAfter(authenticated)).isEqualTo(4);
        followersVersion = 5;
        assertThat(versionAfter(authenticated)).isEqualTo(5);
    }

    @Test
    void aDowngradeStaysPossibleUntilACommandNeedsVersion5() {
        ownVersion = 5;
        followersVersion = 5;
        TxnOperation a = new TxnOperation.Put(Key.of("a"), ByteBuffer.allocate(0), 1);
        TxnOperation b = new TxnOperation.Put(Key.of("b"), ByteBuffer.allocate(0), 1);
        assertThat(versionAfter(new LeaseCommand.Grant(1_000))).isEqualTo(3);
        assertThat(versionAfter(new Command.Txn(List.of(), List.of(a), List.of(b))))
                .isEqualTo(3);
        assertThat(versionAfter(new Command.Txn(List.of(), List.of(), List.of(a, b))))
                .isEqualTo(5);
    }
}
