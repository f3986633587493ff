package io.balsa.kv.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The encoding of the commands that the etcd port added: its leases, and transactions with ranges and nesting. */
final class EtcdCodecTest {
    private static final Key KEY = Key.of("k");
    private static final ByteBuffer VALUE =
            ByteBuffer.wrap(new byte[] {1, 0, -1}).asReadOnlyBuffer();
    private static final KeyRange BOUNDED = new KeyRange(new byte[] {1}, new byte[] {2, 0});
    private static final KeyRange OPEN = new KeyRange(new byte[] {-1}, null);

    static List<Command> examples() {
        List<Command> commands = new ArrayList<>(List.of(
                new HistoryCommand.EnableForEtcd(),
                new LeaseCommand.GrantEtcd(0, 2_000),
                new LeaseCommand.GrantEtcd(Long.MIN_VALUE, LeaseCommand.TTL_MILLIS_MAX),
                new LeaseCommand.KeepAlive(-1, 0, LeaseKind.ETCD),
                new LeaseCommand.Revoke(Long.MAX_VALUE, LeaseKind.ETCD)));
        List<TxnCondition> conditions = new ArrayList<>();
        for (TxnCondition.Relation relation : TxnCondition.Relation.values()) {
            conditions.add(new TxnCondition.CompareValue(OPEN, relation, VALUE));
            for (TxnCondition.Target target : TxnCondition.Target.values()) {
                commands.add(new Command.Txn(
                        List.of(new TxnCondition.CompareNumber(BOUNDED, target, relation, -7)), List.of(), List.of()));
            }
        }
        for (TxnOperation operation : operations()) {
            Command.Txn inner = new Command.Txn(conditions, List.of(operation), List.of(new TxnOperation.Get(KEY)));
            commands.add(new Command.Txn(List.of(), List.of(operation), List.of(new TxnOperation.Nested(inner))));
        }
        return commands;
    }

    private static List<TxnOperation> operations() {
        List<TxnOperation> operations = new ArrayList<>(List.of(
                new TxnOperation.Update(KEY, VALUE, -1L, true),
                new TxnOperation.Update(KEY, VALUE, null, false),
                new TxnOperation.Update(KEY, null, 0L, false),
                new TxnOperation.Update(KEY, null, null, true),
                new TxnOperation.DeleteRange(BOUNDED, true),
                new TxnOperation.DeleteRange(OPEN, false)));
        for (RangeRead.Content content : RangeRead.Content.values()) {
            operations.add(new TxnOperation.GetRange(new RangeRead(OPEN, 0, content)));
        }
        for (RangeRead.Order order : RangeRead.Order.values()) {
            operations.add(new TxnOperation.GetRange(new RangeRead(
                    BOUNDED,
                    5,
                    6,
                    RangeRead.Content.KEYS,
                    order,
                    true,
                    new RangeRead.Revisions(-1, 2),
                    new RangeRead.Revisions(3, 4))));
        }
        return operations;
    }

    @Test
    void everyCommandRoundTripsAndIsUnknownToOlderVersions() throws MalformedCommandException {
        for (Command command : examples()) {
            ByteBuffer bytes = CommandCodec.encode(command);
            assertThat(CommandCodec.decode(bytes)).isEqualTo(command);
            assertThat(CommandCodec.version(bytes)).as("%s", command).isEqualTo(CommandVersions.TXN_RANGES);
        }
    }

    @Test
    void decodeRejectsACommandTruncatedAtAnyByte() {
        for (Command command : examples()) {
            ByteBuffer bytes = CommandCodec.encode(command);
            for (int length = 0; length < bytes.limit(); length++) {
                ByteBuffer part = bytes.slice(0, length);
                assertThatThrownBy(() -> CommandCodec.decode(part)).isInstanceOf(MalformedCommandException.class);
            }
        }
    }

    @Test
    void commandWithAFlippedBitDecodesOnlyIfItIsACanonicalEncoding() {
        for (Command command : examples()) {
            byte[] bytes = OutcomeCodec.readRemaining(CommandCodec.encode(command));
            for (int bit = 0; bit < Math.min(bytes.length, 70) * 8; bit++) {
                byte[] flipped = bytes.clone();
                flipped[bit / 8] ^= (byte) (1 << (bit % 8));
                new CommandFuzzTest().check(flipped);
            }
        }
    }

    @Test
    void newHistoryCommandsAndLargeRangeDeletesRequireCommandVersion7() throws Exception {
        KeyRange all = KeyRange.ofPrefix(new byte[0]);
        for (Command command : List.of(
                new HistoryCommand.Freeze(),
                new HistoryCommand.Stamp(1_800_000_000_000L),
                new HistoryCommand.AdvanceForEtcd(),
                new Command.DeleteRange(all, Command.DeleteRange.KEYS_MAX + 1))) {
            assertThat(CommandCodec.version(CommandCodec.encode(command))).isEqualTo(7);
            assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
        }
        assertThat(new Command.DeleteRange(all, Command.DeleteRange.KEYS_MAX).version())
                .isOne();
    }
}
