package io.balsa.kv.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.balsa.fuzz.Randomized;
import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Precondition;
import io.balsa.kv.RandomCommands;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every command comes back as it was, and nothing but a command comes back from other bytes. */
class CommandCodecTest {
    @Test
    void encodingMatchesTheDocumentedByteLayout() {
        Command put = new Command.Put(Key.of("key"), buffer(new byte[] {9, 8}), new Precondition.ModRevision(57), true);
        assertThat(hex(CommandCodec.encode(put)))
                .isEqualTo("0101" + "030000000000000039" + "01" + "00036b6579" + "000000020908");
        Command delete = new Command.Delete(Key.of("key"), Precondition.PRESENT, false);
        assertThat(hex(CommandCodec.encode(new Command.Idempotent(new IdempotencyKey("i"), delete))))
                .isEqualTo("0104" + "0169" + "02" + "02" + "00" + "00036b6579");
        Command range = new Command.DeleteRange(new KeyRange(new byte[] {1}, new byte[] {2}), 256);
        assertThat(hex(CommandCodec.encode(range))).isEqualTo("0103" + "00000100" + "000101" + "01" + "000102");
    }

    @Test
    @Randomized
    void everyCommandRoundTrips() throws MalformedCommandException {
        RandomCommands commands = new RandomCommands(new Random(RandomCommands.seed("CommandCodecTest.roundTrip")));
        for (int i = 0; i < 5_000; i++) {
            Command command = commands.next(i);
            ByteBuffer bytes = CommandCodec.encode(command);
            Command decoded = CommandCodec.decode(bytes);
            assertThat(CommandCodec.encode(decoded)).isEqualTo(bytes);
            if (!hasLongBound(command)) {
                assertThat(decoded).isEqualTo(command);
            }
        }
    }

    @Test
    void overlongRangeBoundIsTruncatedWithoutChangingItsMeaning() throws MalformedCommandException {
        byte[] bound = new byte[100_000];
        Arrays.fill(bound, (byte) 'x');
        KeyRange range = new KeyRange(bound, null);
        Command.DeleteRange decoded =
                (Command.DeleteRange) CommandCodec.decode(CommandCodec.encode(new Command.DeleteRange(range, 1)));
        assertThat(decoded.range().start()).hasSize(4_097);
        for (int length : new int[] {1, 4_095, 4_096}) {
            Key key = Key.of(Arrays.copyOf(bound, length));
            assertThat(Arrays.compareUnsigned(key.toBytes(), decoded.range().start()))
                    .isNegative();
            byte[] greater = key.toBytes();
            greater[length - 1]++;
            assertThat(Arrays.compareUnsigned(greater, decoded.range().start())).isPositive();
        }
    }

    @Test
    void exactlyTheCommandsWithAKeyAbove480BytesNeedVersion7() {
        assertThat(commandsWithKeyOf(480)).allMatch(command -> CommandCodec.version(CommandCodec.encode(command)) < 7);
        assertThat(commandsWithKeyOf(481)).allSatisfy(command -> {
            ByteBuffer bytes = CommandCodec.encode(command);
            assertThat(CommandCodec.version(bytes)).isEqualTo(7);
            assertThat(CommandCodec.decode(bytes)).isEqualTo(command);
            ByteBuffer relabeled = ByteBuffer.allocate(bytes.remaining())
                    .put(bytes)
                    .put(0, (byte) 6)
                    .flip();
            assertThatThrownBy(() -> CommandCodec.decode(relabeled)).isInstanceOf(MalformedCommandException.class);
        });
    }

    private static List<Command> commandsWithKeyOf(int length) {
        Key key = Key.of("k".repeat(length));
        KeyRange range = KeyRange.of(key);
        ByteBuffer value = ByteBuffer.allocate(0);
        Command put = new Command.Put(key, value, Precondition.NONE, false);
        List<Command> commands = new ArrayList<>(List.of(
                put,
                new Command.WithLease(1, 0, put),
                new Command.Fenced(Key.of("lock"), 1, put),
                new Command.Delete(key, Precondition.NONE, false),
                new Command.DeleteRange(range, 1),
                new Command.DeleteRange(new KeyRange(Objects.requireNonNull(range.end()), null), 1),
                new Command.Append(Key.of("k".repeat(length - Command.Append.DIGITS)), value),
                new Command.Txn(List.of(new TxnCondition.Exists(key, true)), List.of(), List.of()),
                new Command.Txn(
                        List.of(new TxnCondition.CompareValue(range, TxnCondition.Relation.LESS, value)),
                        List.of(),
                        List.of())));
        for (TxnOperation operation : List.of(
                new TxnOperation.Get(key),
                new TxnOperation.Update(key, value, 0L, false),
                new TxnOperation.GetRange(new RangeRead(range, 0, RangeRead.Content.KEYS)),
                new TxnOperation.DeleteRange(range, false))) {
            Command.Txn txn = new Command.Txn(List.of(), List.of(), List.of(operation));
            commands.add(txn);
            commands.add(new Command.Txn(List.of(), List.of(new TxnOperation.Nested(txn)), List.of()));
        }
        return commands;
    }

    @Test
    void theValueIsAViewOfTheBytesAndNotACopy() throws MalformedCommandException {
        ByteBuffer encoded = CommandCodec.encode(
                new Command.Put(Key.of("k"), buffer(new byte[] {1, 2, 3}), Precondition.NONE, false));
        ByteBuffer bytes = ByteBuffer.allocate(encoded.remaining()).put(encoded).flip();
        Command.Put put = (Command.Put) CommandCodec.decode(bytes);
        bytes.put(bytes.limit() - 1, (byte) 7);
        assertThat(put.value().get(2)).isEqualTo((byte) 7);
        assertThat(put.value().isReadOnly()).isTrue();
        assertThat(bytes.position()).isZero();
    }

    @Test
    @Randomized
    @Tag("extended")
    void truncatedCommandsAndTrailingBytesAreRejected() {
        RandomCommands commands = new RandomCommands(new Random(RandomCommands.seed("CommandCodecTest.truncation")));
        for (int i = 0; i < 100; i++) {
            ByteBuffer bytes = CommandCodec.encode(commands.next(i));
            for (int length = 0; length < bytes.limit(); length++) {
                ByteBuffer part = bytes.slice(0, length);
                assertThatThrownBy(() -> CommandCodec.decode(part))
                        .as("%d bytes of %s", length, hex(bytes))
                        .isInstanceOf(MalformedCommandException.class);
            }
            ByteBuffer longer = ByteBuffer.allocate(bytes.limit() + 1)
                    .put(bytes.duplicate())
                    .clear();
            assertThatThrownBy(() -> CommandCodec.decode(longer)).isInstanceOf(MalformedCommandException.class);
        }
    }

    @Test
    @Randomized
    @Tag("extended")
    void flippedBitIsRejectedOrDecodesToAnotherCommand() {
        RandomCommands commands = new RandomCommands(new Random(RandomCommands.seed("CommandCodecTest.flip")));
        for (int i = 0; i < 100; i++) {
            ByteBuffer bytes = CommandCodec.encode(commands.next(i));
            for (int bit = 0; bit < Math.min(bytes.limit(), 100) * 8; bit++) {
                byte[] flipped = new byte[bytes.limit()];
                bytes.get(0, flipped);
                flipped[bit / 8] ^= (byte) (1 << bit % 8);
                decodeOrRefuse(flipped);
            }
        }
    }

    @Test
    @Randomized
    @Tag("extended")
    void randomBytesAreRejectedOrAreACanonicalEncoding() {
        Random random = new Random(RandomCommands.seed("CommandCodecTest.garbage"));
        for (int i = 0; i < 100_000; i++) {
            byte[] garbage = new byte[random.nextInt(40)];
            random.nextBytes(garbage);
            if (garbage.length > 2 && random.nextInt(10) != 0) {
                garbage[0] = (byte) (1 + random.nextInt(3));
                garbage[1] = (byte) (1 + random.nextInt(15));
                for (int at = 2; at < garbage.length; at++) {
                    garbage[at] = (byte) (random.nextInt(3) == 0 ? garbage[at] : random.nextInt(4));
                }
            }
            decodeOrRefuse(garbage);
        }
    }

    @Test
    void lengthFieldsExceedingTheInputAreRejectedWithoutAllocating() {
        for (String hex : new String[] {
            "010100" + "00" + "00016b" + "7fffffff", // A value of 2 GiB.
            "010100" + "00" + "00016b" + "ffffffff", // A value of -1.
            "010100" + "00" + "ffff", // A key of 64 KiB.
            "0104" + "ff", // An id of 255 bytes.
            "0103" + "00000001" + "ffff", // A bound of 64 KiB.
            "0206" + "ff", // A list of 255 conditions.
            "0206" + "00" + "01" + "00016b" + "01" + "7fffffff", // An operation with a value of 2 GiB.
        }) {
            assertThatThrownBy(() ->
                            CommandCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
                    .as(hex)
                    .isInstanceOf(MalformedCommandException.class)
                    .hasMessageNotContaining("null");
        }
    }

    @Test
    void appendAndTxnEncodeAsCommandVersion2AndAWrongVersionByteIsRejected() {
        Key key = Key.of("k");
        Command append = new Command.Append(key, ByteBuffer.wrap(new byte[] {7}));
        assertThat(hex(CommandCodec.encode(append))).isEqualTo("0209" + "00016b" + "00000001" + "07");
        assertThat(hex(CommandCodec.encode(new Command.Idempotent(new IdempotencyKey("i"), append))))
                .isEqualTo("0204" + "0169" + "09" + "00016b" + "00000001" + "07");
        Command txn = new Command.Txn(
                List.of(
                        new TxnCondition.FieldIs(key, TxnCondition.Field.VERSION, 2),
                        new TxnCondition.ValueIs(key, ByteBuffer.wrap(new byte[] {7})),
                        new TxnCondition.Exists(key, true)),
                List.of(new TxnOperation.Delete(key), new TxnOperation.Get(key)),
                List.of(new TxnOperation.Increment(key, -1)));
        assertThat(hex(CommandCodec.encode(txn)))
                .isEqualTo("0206"
                        + "03" + "00016b" + "03" + "0000000000000002" + "00016b" + "04" + "0000000107" + "00016b"
                        + "0501"
                        + "02" + "00016b" + "02" + "00016b" + "07"
                        + "01" + "00016b" + "08" + "ffffffffffffffff");
        for (String mixed : List.of("0109" + "00016b" + "00000000", "0202" + "0000" + "00016b")) {
            assertThatThrownBy(() ->
                            CommandCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(mixed))))
                    .isInstanceOf(MalformedCommandException.class)
                    .hasMessageContaining("the command is marked as version");
        }
    }

    @Test
    void invalidCommandNestingIsRejected() {
        String put = "01" + "0000" + "00016b" + "00000000";
        String fenced = "05" + "00016c" + "0000000000000007";
        String attached = "0a" + "0000000000000007" + "0000000000000000";
        for (String right :
                List.of("03" + fenced + put, "03" + fenced + attached + put, "03" + "040169" + fenced + put)) {
            assertThat(CommandCodec.version(ByteBuffer.wrap(HexFormat.of().parseHex(right))))
                    .isEqualTo(3);
            decode(right);
        }
        for (String wrong : List.of(
                "03" + fenced + fenced + put,
                "03" + attached + attached + put,
                "03" + attached + fenced + put,
                "03" + fenced + "040169" + put,
                "03" + attached + "02" + "0000" + "00016b",
                "03" + fenced + "0b" + "00000000000003e8",
                "02" + fenced + put,
                "03" + "0a" + "00000000000000070000000000000007" + put,
                "03" + put)) {
            assertThatThrownBy(() -> decode(wrong)).as(wrong).hasCauseInstanceOf(MalformedCommandException.class);
        }
    }

    private static void decode(String hex) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
            assertThat(CommandCodec.encode(CommandCodec.decode(bytes))).isEqualTo(bytes);
        } catch (MalformedCommandException malformed) {
            throw new IllegalArgumentException(malformed);
        }
    }

    @Test
    void transactionThatWritesAKeyTwiceIsRejected() {
        String deleteTwice = "0206" + "00" + "02" + "00016b" + "02" + "00016b" + "02" + "00";
        assertThatThrownBy(
                        () -> CommandCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(deleteTwice))))
                .isInstanceOf(MalformedCommandException.class)
                .hasMessage("then[1]: the key 'k' is written twice");
    }

    @Test
    void nestedIdempotencyKeysDoNotExhaustTheStack() {
        byte[] nested = new byte[1 << 20];
        nested[0] = 1;
        for (int at = 1; at + 3 <= nested.length; at += 3) {
            nested[at] = 4;
            nested[at + 1] = 1;
            nested[at + 2] = 'i';
        }
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(nested)))
                .isInstanceOf(MalformedCommandException.class);
    }

    @Test
    void oversizedCommandIsRejectedByEncodeAndDecode() {
        ByteBuffer value = ByteBuffer.allocate(CommandCodec.COMMAND_BYTES_MAX);
        assertThatThrownBy(() -> CommandCodec.encode(new Command.Put(Key.of("k"), value, Precondition.NONE, false)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.allocate(CommandCodec.COMMAND_BYTES_MAX + 1)))
                .isInstanceOf(MalformedCommandException.class);
    }

    @Test
    void decodeRejectsAnIdempotencyKeyThatIsNotValidUtf8() {
        assertThatThrownBy(() -> CommandCodec.decode(
                        ByteBuffer.wrap(HexFormat.of().parseHex("0104" + "01ff" + "02" + "00" + "00" + "00016b"))))
                .isInstanceOf(MalformedCommandException.class)
                .hasMessageContaining("UTF-8");
    }

    private static void decodeOrRefuse(byte[] bytes) {
        try {
            Command command = CommandCodec.decode(ByteBuffer.wrap(bytes));
            assertThat(CommandCodec.encode(command)).isEqualTo(ByteBuffer.wrap(bytes));
        } catch (MalformedCommandException refused) {
            assertThat(refused.reason()).isNotEmpty().doesNotContain("null");
        } catch (RuntimeException broken) {
            fail("on " + HexFormat.of().formatHex(bytes), broken);
        }
    }

    private static boolean hasLongBound(Command command) {
        if (command instanceof Command.Idempotent once) {
            return hasLongBound(once.command());
        }
        if (command instanceof Command.Fenced fenced) {
            return hasLongBound(fenced.command());
        }
        if (command instanceof Command.Txn txn) {
            return txn.conditions().stream().anyMatch(condition -> hasLongBound(condition.range()));
        }
        return command instanceof Command.DeleteRange delete && hasLongBound(delete.range());
    }

    private static boolean hasLongBound(KeyRange range) {
        return range.start().length > 4_097 || (range.end() != null && range.end().length > 4_097);
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    private static String hex(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
