package io.balsa.kv.machine;

import io.balsa.kv.Outcome;
import io.balsa.kv.State;
import io.balsa.kv.WriteId;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.codec.OutcomeCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records the last write of each write session, so that no write is applied twice. Call {@link #reload} first. Owned by
 * the state machine's thread.
 *
 * <p>The sessions that have not written for the longest time are evicted. Each leaves its last log index in an
 * <em>eviction mark</em>, and a write of an unknown session is applied only if it began after that index. There is a
 * mark for each value of a session's first two bytes, so that evictions rarely affect another client.
 */
final class SessionTable {
    /** Larger records share a limit in bytes, above which the oldest ones lose their outcome. */
    private static final int SMALL_RECORD_BYTES_MAX = 256;

    private static final int SEQUENCE_AT = 8;
    private static final int FINGERPRINT_AT = 16;

    private final Records records;
    private final State state;
    private final Revision revision;
    private final StateLimits limits;
    private final CRC32C checksum = new CRC32C();
    private final byte[] scratch = new byte[4096];
    private final ByteBuffer out = ByteBuffer.wrap(scratch);

    // Both are in the order of the sessions' last writes.
    private final Set<UUID> sessions =
            Collections.newSetFromMap(new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true));
    private final Set<UUID> large = new LinkedHashSet<>();
    private long largeBytes;

    SessionTable(Records records, State state, Revision revision, StateLimits limits) {
        this.records = records;
        this.state = state;
        this.revision = revision;
        this.limits = limits;
    }

    void reload() {
        record Stored(UUID session, long index, int bytes) {}
        List<Stored> found = new ArrayList<>();
        state.scan(
                Tables.sessionsFrom(),
                Tables.sessionsTo(),
                false,
                (key, record) -> found.add(new Stored(Tables.session(key), Tables.number(record, 0), record.length)));
        found.sort(Comparator.comparingLong(Stored::index));
        sessions.clear();
        large.clear();
        largeBytes = 0;
        found.forEach(stored -> track(stored.session(), stored.bytes()));
    }

    /**
     * Runs {@code application} and stores its outcome, unless the write may have been applied before.
     *
     * @param command the complete encoded command
     * @param user the caller; null while authentication is off
     */
    Outcome applyOnce(WriteId id, ByteBuffer command, @Nullable String user, Supplier<Outcome> application) {
        byte[] key = Tables.sessionRecord(id.session());
        byte[] last = records.get(key);
        Outcome earlier = earlierOutcome(id, last, command, user);
        if (earlier != null) {
            return earlier;
        }
        Outcome outcome = application.get();
        int outcomeAt = writeHead(id, command, user);
        int bytes = outcomeAt + OutcomeCodec.bytes(outcome);
        ByteBuffer target = bytes <= scratch.length ? out : ByteBuffer.allocate(bytes);
        OutcomeCodec.encode(outcome, target.put(0, scratch, 0, outcomeAt).position(outcomeAt));
        byte[] record = Arrays.copyOf(target.array(), bytes);
        records.put(key, last, record);
        if (last != null) {
            uncountIfLarge(id.session(), last.length);
        }
        track(id.session(), record.length);
        enforceLimits();
        return outcome;
    }

    /** Returns the outcome that {@link #applyOnce} would give a retry, or null if it would apply the write. */
    @Nullable
    Outcome lookup(WriteId id, ByteBuffer command, @Nullable String user) {
        return earlierOutcome(id, records.get(Tables.sessionRecord(id.session())), command, user);
    }

    private @Nullable Outcome earlierOutcome(
            WriteId id, byte @Nullable [] last, ByteBuffer command, @Nullable String user) {
        if (last == null) {
            byte[] mark = records.get(Tables.evictionMarkRecord(id.session()));
            return mark == null || id.since() >= Tables.number(mark, 0) ? null : new Outcome.Forgotten(revision.last());
        }
        long lastSequence = Tables.number(last, SEQUENCE_AT);
        if (id.sequence() > lastSequence) {
            return null;
        }
        int outcomeAt = writeHead(id, command, user);
        boolean isStored = id.sequence() == lastSequence
                && last.length > outcomeAt
                && Arrays.equals(last, FINGERPRINT_AT, outcomeAt, scratch, FINGERPRINT_AT, outcomeAt);
        return isStored
                ? OutcomeCodec.decode(ByteBuffer.wrap(last, outcomeAt, last.length - outcomeAt))
                : new Outcome.Forgotten(revision.last());
    }

    /**
     * Writes the start of the write's record to {@link #scratch}, and returns its length. It ends with the fingerprint,
     * which a retry must have in common with the first attempt to get its outcome.
     */
    private int writeHead(WriteId id, ByteBuffer command, @Nullable String user) {
        // For a read-only buffer, CRC32C would allocate an array on every call.
        checksum.reset();
        for (int at = CommandCodec.offsetAfterWriteId(command); at < command.limit(); at += scratch.length) {
            int length = Math.min(command.limit() - at, scratch.length);
            command.get(at, scratch, 0, length);
            checksum.update(scratch, 0, length);
        }
        byte[] name = Objects.requireNonNullElse(user, "").getBytes(StandardCharsets.US_ASCII);
        out.clear().putLong(state.lastApplied() + 1).putLong(id.sequence());
        out.putInt((int) checksum.getValue()).put((byte) name.length).put(name);
        return out.position();
    }

    private void track(UUID session, int recordBytes) {
        sessions.add(session);
        if (recordBytes > SMALL_RECORD_BYTES_MAX) {
            large.add(session);
            largeBytes += recordBytes;
        }
    }

    private void uncountIfLarge(UUID session, int recordBytes) {
        if (recordBytes > SMALL_RECORD_BYTES_MAX && large.remove(session)) {
            largeBytes -= recordBytes;
        }
    }

    private void enforceLimits() {
        while (sessions.size() > limits.idempotencyRecords()) {
            evict(sessions.iterator().next());
        }
        while (largeBytes > limits.idempotencyBytes()) {
            dropOutcome(large.iterator().next());
        }
    }

    private void evict(UUID session) {
        byte[] key = Tables.sessionRecord(session);
        byte[] record = Objects.requireNonNull(records.get(key));
        records.remove(key, record);
        records.put(Tables.evictionMarkRecord(session), Arrays.copyOf(record, SEQUENCE_AT));
        sessions.remove(session);
        uncountIfLarge(session, record.length);
    }

    private void dropOutcome(UUID session) {
        byte[] key = Tables.sessionRecord(session);
        byte[] record = Objects.requireNonNull(records.get(key));
        records.put(key, record, withoutOutcome(record));
        uncountIfLarge(session, record.length);
    }

    static byte[] withoutOutcome(byte[] record) {
        return Arrays.copyOf(record, FINGERPRINT_AT);
    }
}
