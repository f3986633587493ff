package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * The commands of version 1 are written, and applied, as they were before there were others: servers of both kinds share a log
 * while a cluster is upgraded, and every log holds old entries. What is expected here never changes.
 */
class Version1CommandsTest {
    private static final int COMMANDS = 10_000;

    /** That of {@link Random} is part of its contract, so every JDK draws the same commands. */
    private final Random random = new Random(1);

    @Test
    void version1CommandBytesAndStateHashMatchTheFirstRelease() throws Exception {
        KvStateMachine machine = Reference.withIdempotencyLimits(new MemoryState(), 100, 20_000);
        MessageDigest bytes = MessageDigest.getInstance("SHA-256");
        for (int index = 1; index <= COMMANDS; index++) {
            ByteBuffer command = CommandCodec.encode(next(machine.revision()));
            assertThat(CommandCodec.version(command)).isEqualTo(1);
            bytes.update(command.duplicate());
            machine.apply(index, command);
        }
        assertThat(HexFormat.of().formatHex(bytes.digest()))
                .isEqualTo("38adc59febbb4dad4a8784ec088e981f04f9204aeff782b32e6662c134444810");
        assertThat(machine.revision()).isEqualTo(6381);
        assertThat(Long.toHexString(machine.stateHash())).isEqualTo("a2d046b8330aa1d9");
    }

    private Command next(long revision) {
        Command plain = plain(revision);
        return random.nextInt(4) == 0
                ? new Command.Idempotent(new IdempotencyKey("id-" + random.nextInt(400)), plain)
                : plain;
    }

    private Command plain(long revision) {
        int kind = random.nextInt(20);
        if (kind == 0) {
            return new Command.DeleteRange(KeyRange.ofPrefix(text("k" + random.nextInt(20))), 1 + random.nextInt(50));
        }
        Key key = Key.of("k" + random.nextInt(200));
        Precondition condition = condition(revision);
        boolean previous = random.nextBoolean();
        return kind < 5
                ? new Command.Delete(key, condition, previous)
                : new Command.Put(key, ByteBuffer.wrap(text("v" + random.nextInt())), condition, previous);
    }

    private Precondition condition(long revision) {
        return switch (random.nextInt(8)) {
            case 0 -> Precondition.ABSENT;
            case 1 -> Precondition.PRESENT;
            case 2 -> new Precondition.ModRevision(1 + Math.max(0, revision - random.nextInt(100)));
            default -> Precondition.NONE;
        };
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
