package io.balsa.kv.codec;

import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.MalformedCommandException;
import java.nio.ByteBuffer;

/**
 * Encodes the body of a {@link HistoryCommand}.
 *
 * <pre>
 *   kind:1 = 26  Enable   bytesMax:8 | ageMillisMax:8
 *   kind:1 = 27  Disable
 *   kind:1 = 28  Compact  revision:8
 *   kind:1 = 29  Trim     elapsedMillis:4
 *   kind:1 = 30  EnableForEtcd
 *   kind:1 = 34  AdvanceForEtcd
 *   kind:1 = 35  Freeze
 *   kind:1 = 43  Stamp    timeMillis:8
 *   kind:1 = 44  Advance  revision:8
 * </pre>
 */
final class HistoryCodec {
    static final byte ENABLE = 26;
    static final byte DISABLE = 27;
    static final byte COMPACT = 28;
    static final byte TRIM = 29;
    static final byte ENABLE_FOR_ETCD = 30;
    static final byte ADVANCE_FOR_ETCD = 34;
    static final byte FREEZE = 35;
    static final byte STAMP = 43;
    static final byte ADVANCE = 44;

    private HistoryCodec() {}

    /** Returns {@code head} followed by the command's body, positioned at the end. */
    static ByteBuffer write(byte[] head, HistoryCommand command) {
        ByteBuffer out = ByteBuffer.allocate(head.length + 1 + 2 * Long.BYTES).put(head);
        return switch (command) {
            case HistoryCommand.Enable(long bytesMax, long ageMillisMax) ->
                out.put(ENABLE).putLong(bytesMax).putLong(ageMillisMax);
            case HistoryCommand.EnableForEtcd _ -> out.put(ENABLE_FOR_ETCD);
            case HistoryCommand.AdvanceForEtcd _ -> out.put(ADVANCE_FOR_ETCD);
            case HistoryCommand.Advance(long revision) -> out.put(ADVANCE).putLong(revision);
            case HistoryCommand.Freeze _ -> out.put(FREEZE);
            case HistoryCommand.Stamp(long timeMillis) -> out.put(STAMP).putLong(timeMillis);
            case HistoryCommand.Disable _ -> out.put(DISABLE);
            case HistoryCommand.Compact(long revision) -> out.put(COMPACT).putLong(revision);
            case HistoryCommand.Trim(int elapsedMillis) -> out.put(TRIM).putInt(elapsedMillis);
        };
    }

    /** Decodes a command whose {@code kind} byte has already been read from {@code in}. */
    static HistoryCommand read(byte kind, ByteBuffer in) throws MalformedCommandException {
        return switch (kind) {
            case ENABLE -> new HistoryCommand.Enable(in.getLong(), in.getLong());
            case COMPACT -> new HistoryCommand.Compact(in.getLong());
            case TRIM -> new HistoryCommand.Trim(in.getInt());
            case ENABLE_FOR_ETCD -> new HistoryCommand.EnableForEtcd();
            case ADVANCE_FOR_ETCD -> new HistoryCommand.AdvanceForEtcd();
            case ADVANCE -> new HistoryCommand.Advance(in.getLong());
            case FREEZE -> new HistoryCommand.Freeze();
            case STAMP -> new HistoryCommand.Stamp(in.getLong());
            case DISABLE -> new HistoryCommand.Disable();
            default -> throw new MalformedCommandException("unknown command type " + kind);
        };
    }

    static void writeStatus(HistoryStatus status, ByteBuffer out) {
        out.put((byte) (status.enabled() ? 1 : 0)).putLong(status.bytesMax()).putLong(status.ageMillisMax());
        out.putLong(status.bytes()).putLong(status.oldestRevision());
        out.putLong(status.changesAfter()).putLong(status.oldestAgeMillis()).putLong(status.compactedRevision());
    }

    static HistoryStatus readStatus(ByteBuffer in) {
        return new HistoryStatus(
                in.get() == 1,
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong());
    }
}
