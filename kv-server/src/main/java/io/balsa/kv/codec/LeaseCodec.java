package io.balsa.kv.codec;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.MalformedCommandException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the body of a {@link LeaseCommand}.
 *
 * <pre>
 *   kind:1 = 11  Grant      ttlMillis:8
 *   kind:1 = 12  KeepAlive  lease:8 | waitMillis:8
 *   kind:1 = 13  End        lease:8
 *   kind:1 = 14  Acquire    nameLength:2 | name | ttlMillis:8 | waitMillis:8 | valueLength:4 | value
 *   kind:1 = 15  Elapsed    millis:4
 *   kind:1 = 31  GrantEtcd  id:8 | ttlMillis:8
 *   kind:1 = 32  KeepAlive of an etcd lease, as 12
 *   kind:1 = 33  End of an etcd lease, as 13
 *   kind:1 = 49  StepDown   nameLength:2 | name | fence:8
 *   kind:1 = 50  KeepAliveAll  count:2 | lease:8 for each
 * </pre>
 */
final class LeaseCodec {
    private static final byte GRANT = 11;
    private static final byte KEEP_ALIVE = 12;
    private static final byte REVOKE = 13;
    private static final byte ACQUIRE = 14;
    private static final byte ELAPSED = 15;
    private static final byte GRANT_ETCD = 31;
    private static final byte KEEP_ALIVE_ETCD = 32;
    private static final byte REVOKE_ETCD = 33;
    private static final byte STEP_DOWN = 49;
    private static final byte KEEP_ALIVE_ALL = 50;

    private final byte[] head;

    /** Creates an encoder that writes {@code head}, the command version and any wrappers, before the body. */
    LeaseCodec(byte[] head) {
        this.head = head;
    }

    private ByteBuffer begin(byte kind, int bytes) {
        return ByteBuffer.allocate(head.length + 1 + bytes).put(head).put(kind);
    }

    /** Returns the head followed by the command's body, positioned at the end. */
    ByteBuffer write(LeaseCommand command) {
        return switch (command) {
            case LeaseCommand.Grant(long ttlMillis) -> begin(GRANT, 8).putLong(ttlMillis);
            case LeaseCommand.GrantEtcd(long id, long ttlMillis) ->
                begin(GRANT_ETCD, 16).putLong(id).putLong(ttlMillis);
            case LeaseCommand.KeepAlive(long lease, long waitMillis, LeaseKind kind) ->
                begin(kind == LeaseKind.ETCD ? KEEP_ALIVE_ETCD : KEEP_ALIVE, 16)
                        .putLong(lease)
                        .putLong(waitMillis);
            case LeaseCommand.KeepAliveAll(List<Long> leases) ->
                writeNumbers(leases, begin(KEEP_ALIVE_ALL, numbersBytes(leases)));
            case LeaseCommand.Revoke(long lease, LeaseKind kind) ->
                begin(kind == LeaseKind.ETCD ? REVOKE_ETCD : REVOKE, 8).putLong(lease);
            case LeaseCommand.Acquire acquire -> acquire(acquire);
            case LeaseCommand.StepDown stepDown -> stepDown(stepDown);
            case LeaseCommand.Elapsed(int millis) -> begin(ELAPSED, 4).putInt(millis);
        };
    }

    static int numbersBytes(List<Long> numbers) {
        return 2 + 8 * numbers.size();
    }

    @CanIgnoreReturnValue
    static ByteBuffer writeNumbers(List<Long> numbers, ByteBuffer out) {
        out.putShort((short) numbers.size());
        numbers.forEach(out::putLong);
        return out;
    }

    static List<Long> readNumbers(ByteBuffer in) {
        List<Long> numbers = new ArrayList<>();
        for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
            numbers.add(in.getLong());
        }
        return numbers;
    }

    private ByteBuffer acquire(LeaseCommand.Acquire acquire) {
        byte[] name = acquire.name().sharedBytes();
        ByteBuffer value = acquire.value();
        return begin(ACQUIRE, 2 + name.length + 20 + value.remaining())
                .putShort((short) name.length)
                .put(name)
                .putLong(acquire.ttlMillis())
                .putLong(acquire.waitMillis())
                .putInt(value.remaining())
                .put(value.duplicate());
    }

    private ByteBuffer stepDown(LeaseCommand.StepDown stepDown) {
        byte[] name = stepDown.name().sharedBytes();
        return begin(STEP_DOWN, 2 + name.length + 8)
                .putShort((short) name.length)
                .put(name)
                .putLong(stepDown.fence());
    }

    /** Decodes a command whose {@code kind} byte has already been read from {@code in}. */
    static LeaseCommand read(byte kind, ByteBuffer in) throws MalformedCommandException {
        return switch (kind) {
            case GRANT -> new LeaseCommand.Grant(in.getLong());
            case GRANT_ETCD -> new LeaseCommand.GrantEtcd(in.getLong(), in.getLong());
            case KEEP_ALIVE -> new LeaseCommand.KeepAlive(in.getLong(), in.getLong(), LeaseKind.NATIVE);
            case KEEP_ALIVE_ETCD -> new LeaseCommand.KeepAlive(in.getLong(), in.getLong(), LeaseKind.ETCD);
            case KEEP_ALIVE_ALL -> new LeaseCommand.KeepAliveAll(readNumbers(in));
            case REVOKE -> new LeaseCommand.Revoke(in.getLong(), LeaseKind.NATIVE);
            case REVOKE_ETCD -> new LeaseCommand.Revoke(in.getLong(), LeaseKind.ETCD);
            case ACQUIRE ->
                new LeaseCommand.Acquire(
                        CommandCodec.readKey(in), in.getLong(), in.getLong(), CommandCodec.readValue(in));
            case STEP_DOWN -> new LeaseCommand.StepDown(CommandCodec.readKey(in), in.getLong());
            case ELAPSED -> new LeaseCommand.Elapsed(in.getInt());
            default -> throw new MalformedCommandException("unknown command type " + kind);
        };
    }

    static boolean isRenewal(byte kind) {
        return kind == KEEP_ALIVE || kind == KEEP_ALIVE_ETCD || kind == KEEP_ALIVE_ALL;
    }
}
