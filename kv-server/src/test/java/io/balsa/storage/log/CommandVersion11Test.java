package io.balsa.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes that command version 11 stores in the log. The first one keeps them from servers that cannot apply them. */
final class CommandVersion11Test {
    private static final Key KEY = Key.of("k");
    private static final ByteBuffer VALUE = ByteBuffer.wrap(new byte[] {9});
    private static final String KEY_HEX = "0001" + "6b";
    private static final String VALUE_HEX = "00000001" + "09";
    private static final String SEVEN = "0000000000000007";

    @Test
    void combinedRenewals() {
        assertStored(new LeaseCommand.KeepAliveAll(List.of(7L, 8L)), "32" + "0002" + SEVEN + "0000000000000008");
    }

    @Test
    void conditions() {
        KeyRange range = new KeyRange(new byte[] {1}, new byte[] {2});
        assertStored(
                new TxnCondition.CompareCount(range, TxnCondition.Relation.NOT_EQUAL, 7, VALUE),
                "000003" + "000101" + "01" + "000102" + "01" + SEVEN + "01" + VALUE_HEX);
        assertStored(new TxnCondition.HolderIs(KEY, 7), "000004" + KEY_HEX + SEVEN);
        assertStored(new TxnCondition.QueueValuesAre(KEY, 7, VALUE), "000005" + KEY_HEX + SEVEN + VALUE_HEX);
    }

    @Test
    void operations() {
        assertStored(
                new TxnOperation.Append(new Command.Append(KEY, VALUE), 0, 1_000, true),
                "000005" + KEY_HEX + VALUE_HEX + "0000000000000000" + "00000000000003e8" + "01");
        assertStored(new TxnOperation.Unlock(KEY, 7), "000006" + KEY_HEX + SEVEN);
    }

    private static void assertStored(TxnCondition condition, String part) {
        assertStored(new Command.Txn(List.of(condition), List.of(), List.of()), part);
    }

    private static void assertStored(TxnOperation operation, String part) {
        assertStored(new Command.Txn(List.of(), List.of(operation), List.of()), part);
        assertStored(new Command.Txn(List.of(), List.of(), List.of(operation)), part);
    }

    private static void assertStored(Command command, String part) {
        ByteBuffer encoded = CommandCodec.encode(command);
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        assertThat(HexFormat.of().formatHex(bytes)).startsWith("0b").contains(part);
    }
}
