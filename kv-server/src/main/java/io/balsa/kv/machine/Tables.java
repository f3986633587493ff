package io.balsa.kv.machine;

import io.balsa.kv.Credential;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The layout of the state machine's tables, each identified by a one-byte key prefix. Numbers are big-endian, so that
 * they sort numerically.
 *
 * <pre>
 *   table              key                       value
 *   keys               01 | key, 1 to 4,096      createRevision:8 | modRevision:8 | version:8 | the client's bytes
 *                                                if the top bit of createRevision is set, lease:8 follows version
 *   idempotency        02 | id, UTF-8, 1 to 128  sequence:8 | hash of the command:16 | outcome (OutcomeCodec)
 *                      02 | user | ff | id       the same, for one user
 *   idempotency order  03 | sequence:8           bytes of the two records:4 | id
 *   meta               04 | 01                   revision:8
 *                      04 | 02                   oldest sequence:8 | next sequence:8 | bytes of all records:8
 *                      04 | 03                   the cluster's membership: index of its entry:8 | the entry's command
 *                      04 | 04                   index of the last entry:8 | StateHash of all other records:8
 *                      04 | 05                   lease clock in milliseconds:8 | number of leases:8
 *                      04 | 06                   empty; present while authentication is on
 *                      04 | 07                   empty; present once the rules of command version 5 apply
 *                      04 | 08                   empty; present while authentication is explicitly turned off
 *                      04 | 09                   history settings: enabled:8 | bytesMax:8 | ageMillisMax:8
 *                                                | compacted:8 | clock:8
 *                      04 | 0a                   history extent: dropped revision:8 | number of the open block:8
 *                      04 | 0b                   the last generated etcd lease ID:8
 *                      04 | 0c                   empty; present once data of command version 7 has been stored
 *                      04 | 0d                   empty; present once the etcd port has had a client under command version 12
 *   leases             05 | lease:8              StoredLease
 *   keys of a lease    06 | lease:8 | key        empty
 *   locks              07 | name, 1 to 255       first lease of the queue, which holds it:8 | last:8
 *                                                [ | 01 | the user who asked the holder to step down, if known ]
 *   access             08 | 01 | name            a role (AccessCodec)
 *                      08 | 02 | name            a user's roles: names (AccessCodec)
 *                      08 | 03 | SHA-256:32      a token: its user [ | 00 | details (AccessCodec) [ | salt ] ]
 *   revoked tokens     09 | SHA-256:32           empty; a deleted token of the user operator
 *   history blocks     0a | number:8 | last revision:8 | clock:8 | length:8      changes (RecordedChange), in order
 *   history slots      0b | slot:1               number of the block:8 | one change
 *   history rules      0b | fb                   empty; present while the rules of command version 12 apply
 *   history overhead   0b | fc                   revision after which tombstones count:8 | their size:8
 *   history times      0b | fd                   first revision:8 | its time:8 | last stamp:8 | last mark:8 | marks:8
 *                      0b | fe | revision:8      a mark (HistoryTimes): milliseconds since the epoch:8
 *   tombstones         0c | key                  revision of the key's delete:8 | position of that change:8
 *   long keys          0d | lease:8              total length of the long keys in table 06:8; absent if 0
 *   write sessions     0e | session:16           log index:8 | sequence:8 [ | CRC-32C of the command:4 | userLength:1
 *                                                | user | outcome (OutcomeCodec) ]
 *   evicted sessions   0f | start of session:2   the highest log index in an evicted session:8
 * </pre>
 */
public final class Tables {

    /** The maximum size of the metadata that precedes the value in a key's record. */
    static final int KEY_METADATA_BYTES = 32;

    static final byte[] REVISION = {4, 1};
    static final byte[] IDEMPOTENCY_COUNTERS = {4, 2};
    static final byte[] MEMBERSHIP = {4, 3};
    static final byte[] STATE_HASH = {4, 4};
    static final byte[] LEASE_TIME = {4, 5};

    /** Present while authentication is on. It holds the session epoch, or nothing if that is 0. */
    static final byte[] ACCESS_ON = {4, 6};

    static final byte[] CORRECTED_RULES = {4, 7};
    static final byte[] ACCESS_TURNED_OFF = {4, 8};
    static final byte[] HISTORY_SETTINGS = {4, 9};
    static final byte[] HISTORY_EXTENT = {4, 10};
    static final byte[] ETCD_LEASE_ID = {4, 11};
    static final byte[] VERSION_7_DATA = {4, 12};
    static final byte[] ETCD_CLIENTS = {4, 13};

    static final byte ROLE = 1;
    static final byte USER = 2;
    static final byte TOKEN = 3;

    private static final byte KEYS = 1;
    private static final byte IDEMPOTENCY = 2;
    private static final byte IDEMPOTENCY_ORDER = 3;
    private static final byte LEASES = 5;
    private static final byte KEYS_OF_A_LEASE = 6;
    private static final byte LOCKS = 7;
    private static final byte ACCESS = 8;
    private static final byte REVOKED_TOKENS = 9;
    private static final byte HISTORY_BLOCKS = 10;
    private static final byte HISTORY_SLOTS = 11;
    private static final byte TOMBSTONES = 12;
    private static final byte LONG_KEY_BYTES = 13;
    private static final byte SESSIONS = 14;
    private static final byte EVICTED_SESSIONS = 15;

    /**
     * The state key under which the freeze command stores its cap on the size of history. The key lies inside a history
     * table, so that a restore removes it with the history.
     */
    static final byte[] HISTORY_FREEZE = {HISTORY_SLOTS, (byte) 0xff};

    /** Like the marks, this key lies inside a history table for the same reason as {@link #HISTORY_FREEZE}. */
    static final byte[] HISTORY_TIMES = {HISTORY_SLOTS, (byte) 0xfd};

    /** Present from command version 8 on. It lies inside a history table for the same reason as {@link #HISTORY_FREEZE}. */
    static final byte[] HISTORY_OVERHEAD = {HISTORY_SLOTS, (byte) 0xfc};

    /** Present from command version 12 on. A restore lowers the version, and removes this record with the history. */
    static final byte[] HISTORY_RULES = {HISTORY_SLOTS, (byte) 0xfb};

    private static final byte HISTORY_MARK = (byte) 0xfe;

    /** Separates the user from the idempotency key. This byte never occurs in UTF-8. */
    private static final byte USER_SEPARATOR = (byte) 0xff;

    /** A flag in the stored createRevision, set if the record includes a lease ID. */
    private static final long IS_LEASED = Long.MIN_VALUE;

    /** A flag in the stored version, set only in history; see {@link #unrecorded}. */
    private static final long IS_UNRECORDED = Long.MIN_VALUE;

    private static final int CREATE_REVISION_AT = 0;
    private static final int MOD_REVISION_AT = 8;
    private static final int VERSION_AT = 16;
    private static final int VALUE_AT = 24;
    private static final int LEASE_AT = 24;

    /** Unlike a wrapping buffer, this needs no allocation, whatever the JIT compiler inlines. */
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Tables() {}

    static byte[] keyRecord(Key key) {
        return prefixed(KEYS, key.sharedBytes(), key.length());
    }

    /** Returns the inclusive lower bound for a scan of client keys from {@code start}. */
    static byte[] keysFrom(byte[] start) {
        return prefixed(KEYS, start, Math.min(start.length, KeyRange.BOUND_BYTES_MAX));
    }

    /** Returns the exclusive upper bound for a scan of client keys up to {@code end}, or to the last key if null. */
    static byte[] keysTo(byte @Nullable [] end) {
        return end == null ? new byte[] {KEYS + 1} : keysFrom(end);
    }

    /** Returns the client key or lock name in a state key, by removing the table prefix. */
    static Key key(byte[] keyRecord) {
        return Key.wrap(Arrays.copyOfRange(keyRecord, 1, keyRecord.length));
    }

    /** Encodes a key's metadata and value; {@code lease} is 0 for none. */
    static byte[] keyValueRecord(long createRevision, long modRevision, long version, long lease, ByteBuffer value) {
        byte[] bytes = new byte[(lease == 0 ? VALUE_AT : VALUE_AT + 8) + value.remaining()];
        LONGS.set(bytes, CREATE_REVISION_AT, lease == 0 ? createRevision : createRevision | IS_LEASED);
        LONGS.set(bytes, MOD_REVISION_AT, modRevision);
        LONGS.set(bytes, VERSION_AT, version);
        if (lease != 0) {
            LONGS.set(bytes, LEASE_AT, lease);
        }
        value.get(value.position(), bytes, bytes.length - value.remaining(), value.remaining());
        return bytes;
    }

    static long createRevision(byte[] keyValueRecord) {
        return number(keyValueRecord, CREATE_REVISION_AT) & ~IS_LEASED;
    }

    /** Returns the ID of the key's lease, or 0 if it has none. */
    static long lease(byte[] keyValueRecord) {
        return keyValueRecord[0] < 0 ? number(keyValueRecord, LEASE_AT) : 0;
    }

    static long modRevision(byte[] keyValueRecord) {
        return modRevision(keyValueRecord, 0);
    }

    static long modRevision(byte[] bytes, int recordAt) {
        return number(bytes, recordAt + MOD_REVISION_AT);
    }

    static long version(byte[] keyValueRecord) {
        return number(keyValueRecord, VERSION_AT) & ~IS_UNRECORDED;
    }

    /**
     * Returns what history keeps of a record whose value it cannot hold: the metadata with a flag, followed by the revision
     * that replaced or deleted the value.
     *
     * @param head at least the record's metadata
     */
    static byte[] unrecorded(byte[] head, long replacedAt) {
        int valueAt = valueAt(head);
        byte[] record = Arrays.copyOf(head, valueAt + Long.BYTES);
        LONGS.set(record, VERSION_AT, version(head) | IS_UNRECORDED);
        LONGS.set(record, valueAt, replacedAt);
        return record;
    }

    static boolean isUnrecorded(byte[] bytes, int recordAt) {
        return bytes[recordAt + VERSION_AT] < 0;
    }

    static int valueBytes(byte[] keyValueRecord) {
        return keyValueRecord.length - valueAt(keyValueRecord);
    }

    private static int valueAt(byte[] keyValueRecord) {
        return keyValueRecord[0] < 0 ? VALUE_AT + 8 : VALUE_AT;
    }

    /**
     * Decodes a key's record. The value is a view, which is safe because stored records are never modified.
     *
     * @throws UnrecordedValueException if the value is requested, but the record is {@link #unrecorded}
     */
    static KeyValue keyValue(Key key, byte[] record, boolean withValue) {
        if (withValue && isUnrecorded(record, 0)) {
            throw new UnrecordedValueException(number(record, valueAt(record)));
        }
        ByteBuffer value = ByteBuffer.wrap(record, valueAt(record), withValue ? valueBytes(record) : 0)
                .slice()
                .asReadOnlyBuffer();
        return new KeyValue(key, value, version(record), createRevision(record), modRevision(record), lease(record));
    }

    /**
     * Returns the idempotency key prefixed with the user's name. Without a user it has no prefix, so anonymous callers
     * share one namespace.
     */
    static byte[] idempotencyId(@Nullable String user, IdempotencyKey id) {
        byte[] text = id.text().getBytes(StandardCharsets.UTF_8);
        return user == null
                ? text
                : ByteBuffer.allocate(user.length() + 1 + text.length)
                        .put(user.getBytes(StandardCharsets.US_ASCII))
                        .put(USER_SEPARATOR)
                        .put(text)
                        .array();
    }

    static byte[] idempotencyRecord(byte[] id) {
        return prefixed(IDEMPOTENCY, id, id.length);
    }

    static boolean isIdempotencyRecord(byte[] key) {
        return key[0] == IDEMPOTENCY;
    }

    static byte[] idempotencyOrderRecord(long sequence) {
        return ByteBuffer.allocate(9).put(IDEMPOTENCY_ORDER).putLong(sequence).array();
    }

    static byte[] sessionRecord(UUID session) {
        byte[] record = new byte[1 + 2 * Long.BYTES];
        record[0] = SESSIONS;
        LONGS.set(record, 1, session.getMostSignificantBits());
        LONGS.set(record, 1 + Long.BYTES, session.getLeastSignificantBits());
        return record;
    }

    static UUID session(byte[] sessionRecord) {
        return new UUID(number(sessionRecord, 1), number(sessionRecord, 9));
    }

    static boolean isSession(byte[] key) {
        return key[0] == SESSIONS;
    }

    static byte[] sessionsFrom() {
        return new byte[] {SESSIONS};
    }

    static byte[] sessionsTo() {
        return new byte[] {SESSIONS + 1};
    }

    static byte[] evictionMarkRecord(UUID session) {
        return prefixed(EVICTED_SESSIONS, numbers(session.getMostSignificantBits()), 2);
    }

    static byte[] leaseRecord(long lease) {
        return ByteBuffer.allocate(9).put(LEASES).putLong(lease).array();
    }

    static byte[] leasesFrom() {
        return new byte[] {LEASES};
    }

    static byte[] leasesTo() {
        return new byte[] {LEASES + 1};
    }

    /** Returns the state key that attaches a key to a lease. A null key gives the lower bound of the lease's keys. */
    static byte[] keyOfLeaseRecord(long lease, @Nullable Key key) {
        byte[] bytes = key == null ? new byte[0] : key.sharedBytes();
        return ByteBuffer.allocate(9 + bytes.length)
                .put(KEYS_OF_A_LEASE)
                .putLong(lease)
                .put(bytes)
                .array();
    }

    /**
     * Returns the upper bound for a scan of the lease's keys. Lease IDs sort as unsigned numbers, so -1 is the highest
     * ID and has no successor.
     */
    static byte[] keysOfLeaseTo(long lease) {
        return lease == -1 ? new byte[] {KEYS_OF_A_LEASE + 1} : keyOfLeaseRecord(lease + 1, null);
    }

    /** Returns the lower bound for a scan of the lease's keys that sort after {@code range}. */
    static byte[] keysOfLeaseAfter(long lease, KeyRange range) {
        byte[] end = range.end();
        return end == null
                ? keysOfLeaseTo(lease)
                : ByteBuffer.allocate(9 + end.length)
                        .put(KEYS_OF_A_LEASE)
                        .putLong(lease)
                        .put(end)
                        .array();
    }

    static Key keyOfLease(byte[] keyOfLeaseRecord) {
        return Key.wrap(Arrays.copyOfRange(keyOfLeaseRecord, 9, keyOfLeaseRecord.length));
    }

    static byte[] longKeyBytesRecord(long lease) {
        return ByteBuffer.allocate(9).put(LONG_KEY_BYTES).putLong(lease).array();
    }

    static byte[] longKeyBytesFrom() {
        return new byte[] {LONG_KEY_BYTES};
    }

    static byte[] longKeyBytesTo() {
        return new byte[] {LONG_KEY_BYTES + 1};
    }

    static byte[] lockRecord(Key name) {
        return prefixed(LOCKS, name.sharedBytes(), name.length());
    }

    /** Returns the inclusive lower bound for a scan of locks from {@code start}. */
    static byte[] locksFrom(byte[] start) {
        return prefixed(LOCKS, start, Math.min(start.length, KeyRange.BOUND_BYTES_MAX));
    }

    /** Returns the exclusive upper bound for a scan of locks up to {@code end}, or to the last lock if null. */
    static byte[] locksTo(byte @Nullable [] end) {
        return end == null ? new byte[] {LOCKS + 1} : locksFrom(end);
    }

    /** Returns the state key of a {@link #ROLE}, {@link #USER} or {@link #TOKEN}. */
    static byte[] accessRecord(byte kind, byte[] name) {
        return ByteBuffer.allocate(2 + name.length)
                .put(ACCESS)
                .put(kind)
                .put(name)
                .array();
    }

    static byte[] accessFrom() {
        return new byte[] {ACCESS};
    }

    static byte[] accessTo() {
        return new byte[] {ACCESS + 1};
    }

    static byte[] revokedTokenRecord(Credential token) {
        return prefixed(REVOKED_TOKENS, token.sharedBytes(), Credential.HASH_BYTES);
    }

    static byte[] historyBlockRecord(long number, long lastRevision, long clock, int length) {
        return prefixed(HISTORY_BLOCKS, numbers(number, lastRevision, clock, length), 4 * Long.BYTES);
    }

    static byte[] historySlotRecord(int slot) {
        return new byte[] {HISTORY_SLOTS, (byte) slot};
    }

    static boolean isHistoryBlock(byte[] key) {
        return key[0] == HISTORY_BLOCKS;
    }

    static boolean isHistorySlot(byte[] key) {
        return key[0] == HISTORY_SLOTS && key[1] >= 0;
    }

    static byte[] historyMarkRecord(long revision) {
        return ByteBuffer.allocate(10)
                .put(HISTORY_SLOTS)
                .put(HISTORY_MARK)
                .putLong(revision)
                .array();
    }

    /** Converts a state key or scan bound in the key table to the corresponding one in the tombstone table. */
    static byte[] tombstoneOf(byte[] keyRecord) {
        byte[] tombstone = keyRecord.clone();
        tombstone[0] = (byte) (keyRecord[0] - KEYS + TOMBSTONES);
        return tombstone;
    }

    /** Returns where a scan of the history blocks, or of all three history tables, begins. */
    static byte[] historyBlocksFrom() {
        return new byte[] {HISTORY_BLOCKS};
    }

    static byte[] historyTo() {
        return new byte[] {TOMBSTONES + 1};
    }

    /** Returns whether a record with this key serves to recognize retries. Only the first byte is examined. */
    public static boolean isForRetries(byte[] key) {
        return key[0] == IDEMPOTENCY || key[0] == IDEMPOTENCY_ORDER || isSession(key) || key[0] == EVICTED_SESSIONS;
    }

    /** Returns whether a record with this key holds recorded history. Only the first byte is examined. */
    public static boolean isHistory(byte[] key) {
        return key[0] >= HISTORY_BLOCKS && key[0] <= TOMBSTONES;
    }

    static byte[] numbers(long... numbers) {
        byte[] bytes = new byte[8 * numbers.length];
        for (int i = 0; i < numbers.length; i++) {
            LONGS.set(bytes, 8 * i, numbers[i]);
        }
        return bytes;
    }

    static long number(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    private static byte[] prefixed(byte table, byte[] bytes, int length) {
        byte[] record = new byte[1 + length];
        record[0] = table;
        System.arraycopy(bytes, 0, record, 1, length);
        return record;
    }
}
