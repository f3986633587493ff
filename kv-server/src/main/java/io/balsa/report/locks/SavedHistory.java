package io.balsa.report.locks;

import io.balsa.kv.Key;
import io.balsa.kv.ReleaseReason;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a {@link LockHistory}: a format byte, the fields in the order of their records, and a CRC-32C.
 *
 * @param directoryId the data directory, because the fencing tokens of another cluster would hide this one's
 * @param lastApplied the log index up to which the history has every event, or -1 if the server was still running
 */
record SavedHistory(String directoryId, long lastApplied, LockHistory.Contents contents) {
    private static final int FORMAT = 1;

    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(FORMAT);
        out.writeUTF(directoryId);
        out.writeLong(lastApplied);
        out.writeInt(contents.locks().size());
        for (Map.Entry<Key, LockHistory.View> lock : contents.locks().entrySet()) {
            writeBytes(out, lock.getKey().toBytes());
            out.writeByte(lock.getValue().holds().size());
            for (Hold hold : lock.getValue().holds()) {
                writeHold(out, hold);
            }
            out.writeLong(lock.getValue().completeSinceMillis());
        }
        out.writeLong(contents.completeSinceMillis());
        out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        return bytes.toByteArray();
    }

    static SavedHistory decode(byte[] bytes) throws IOException {
        int length = bytes.length - Integer.BYTES;
        if (length < 1 || ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
            throw new IOException("the checksum does not match");
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length));
        if (in.readByte() != FORMAT) {
            throw new IOException("the format is that of a newer release");
        }
        String directoryId = in.readUTF();
        long lastApplied = in.readLong();
        Map<Key, LockHistory.View> locks = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            Key name = Key.of(readBytes(in));
            List<Hold> holds = new ArrayList<>();
            for (int count = in.readByte(); count > 0; count--) {
                holds.add(readHold(in));
            }
            locks.put(name, new LockHistory.View(holds, in.readLong()));
        }
        return new SavedHistory(directoryId, lastApplied, new LockHistory.Contents(locks, in.readLong()));
    }

    private static void writeHold(DataOutputStream out, Hold hold) throws IOException {
        out.writeLong(hold.fence());
        writeBytes(out, hold.value());
        writeOptional(out, hold.user());
        out.writeLong(hold.startMillis());
        out.writeLong(hold.endMillis());
        out.writeUTF(hold.state().name());
        writeOptional(out, hold.endedBy());
        writeOptional(out, hold.askedBy());
        ReleaseReason reported = hold.reported();
        out.writeBoolean(reported != null);
        if (reported != null) {
            out.writeUTF(reported.cause().name());
            out.writeUTF(reported.text());
        }
    }

    private static Hold readHold(DataInputStream in) throws IOException {
        return new Hold(
                in.readLong(),
                readBytes(in),
                readOptional(in),
                in.readLong(),
                in.readLong(),
                Hold.State.valueOf(in.readUTF()),
                readOptional(in),
                readOptional(in),
                in.readBoolean() ? new ReleaseReason(ReleaseReason.Cause.valueOf(in.readUTF()), in.readUTF()) : null);
    }

    private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        return in.readNBytes(in.readUnsignedShort());
    }

    private static void writeOptional(DataOutputStream out, @Nullable String text) throws IOException {
        out.writeBoolean(text != null);
        if (text != null) {
            out.writeUTF(text);
        }
    }

    private static @Nullable String readOptional(DataInputStream in) throws IOException {
        return in.readBoolean() ? in.readUTF() : null;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
