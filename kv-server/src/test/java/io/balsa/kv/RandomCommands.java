package io.balsa.kv;

import io.balsa.fuzz.RandomInputs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Generates random commands, keys and ranges. It favors collisions, unusual bytes and lengths near the limits. */
public final class RandomCommands {
    private static final byte[] ALPHABET = {0, 1, '/', 'a', 'b', 0x7f, (byte) 0x80, (byte) 0xfe, (byte) 0xff};

    private final Random random;
    private int oneLargeValueIn = 20;

    public RandomCommands(Random random) {
        this.random = random;
    }

    /** Makes a third of the values large enough for history to omit them. */
    public void useLargeValues() {
        oneLargeValueIn = 2;
    }

    /** Prints and returns the seed. {@code -Dbalsa.seed=N} reproduces a run. */
    public static long seed(String test) {
        long seed = RandomInputs.seed();
        System.out.println(test + ": -Dbalsa.seed=" + seed);
        return seed;
    }

    /** Returns a random command. {@code revision} is the store's, so that some conditions are met. */
    public Command next(long revision) {
        return switch (random.nextInt(4)) {
            case 0 -> new Command.Idempotent(new IdempotencyKey("id-" + random.nextInt(12)), plain(revision));
            default -> plain(revision);
        };
    }

    /** Returns a command on a small set of keys and leases, so that low {@code StateLimits} are reached. */
    public Command nearLeaseLimits(long revision) {
        long lease = lease(revision);
        Command put = new Command.Put(Key.of("n" + random.nextInt(6)), value(), Precondition.NONE, false);
        List<TxnOperation> operations = new ArrayList<>();
        for (int i = random.nextInt(3); i < 6; i += 1 + random.nextInt(2)) {
            Key key = Key.of("n" + i);
            operations.add(
                    random.nextInt(4) == 0 ? new TxnOperation.Delete(key) : new TxnOperation.Put(key, value(), lease));
        }
        return switch (random.nextInt(4)) {
            case 0 -> new Command.WithLease(0, ttl(), put);
            case 1 -> new Command.WithLease(lease, 0, put);
            case 2 -> new Command.Txn(List.of(), operations, List.of());
            default -> leaseCommand(revision);
        };
    }

    private Command plain(long revision) {
        return switch (random.nextInt(8)) {
            case 0 -> leaseCommand(revision);
            case 1 -> {
                long fence = lease(revision);
                Command guarded = random.nextInt(4) == 0 ? new LeaseCommand.Revoke(fence) : keyCommand(revision);
                yield new Command.Fenced(lock(), fence, guarded);
            }
            case 2 -> {
                Command write = random.nextBoolean() ? append() : put(revision);
                yield random.nextInt(3) == 0
                        ? new Command.WithLease(0, ttl(), write)
                        : new Command.WithLease(lease(revision), 0, write);
            }
            default -> keyCommand(revision);
        };
    }

    Command leaseCommand(long revision) {
        return switch (random.nextInt(9)) {
            case 0 -> new LeaseCommand.Grant(ttl());
            case 1 -> new LeaseCommand.KeepAlive(lease(revision), random.nextInt(3) * 500L);
            case 2 -> new LeaseCommand.Revoke(lease(revision));
            case 3, 4, 5 -> new LeaseCommand.Acquire(lock(), ttl(), random.nextInt(4) * 700L, holder());
            case 6 -> new LeaseCommand.StepDown(lock(), lease(revision));
            default -> new LeaseCommand.Elapsed(random.nextInt(4) * 400);
        };
    }

    /** Returns a lease ID that often exists, because a lease's ID is the revision that created it. */
    private long lease(long revision) {
        return Math.max(1, revision - random.nextInt(12));
    }

    private long ttl() {
        return LeaseCommand.TTL_MILLIS_MIN + random.nextInt(4) * 500L;
    }

    /** Returns a lock's value, which is often empty, so that neighbors in a queue have the same one. */
    private ByteBuffer holder() {
        if (random.nextBoolean()) {
            return ByteBuffer.allocate(0);
        }
        ByteBuffer value = value();
        return value.remaining() > LeaseCommand.HOLDER_BYTES_MAX ? value.limit(1) : value;
    }

    private Key lock() {
        return Key.of("lock" + random.nextInt(3));
    }

    private Command keyCommand(long revision) {
        int kind = random.nextInt(20);
        if (kind == 0) {
            int keysMax = random.nextBoolean() ? Command.DeleteRange.KEYS_MAX : 1 + random.nextInt(8);
            KeyRange range = range();
            boolean large = keysMax == Command.DeleteRange.KEYS_MAX && range.start().length % 2 == 0;
            return new Command.DeleteRange(range, large ? Command.DeleteRange.LARGE_KEYS_MAX : keysMax);
        }
        if (kind < 5) {
            return new Command.Delete(key(), precondition(revision), random.nextBoolean());
        }
        if (kind < 8) {
            return transaction(revision);
        }
        if (kind == 8) {
            return append();
        }
        return put(revision);
    }

    private Command.Append append() {
        return new Command.Append(Key.of(bytes(1, Command.Append.PREFIX_BYTES_MAX)), value());
    }

    private Command put(long revision) {
        return new Command.Put(key(), value(), precondition(revision), random.nextBoolean());
    }

    private Command.Txn transaction(long revision) {
        List<TxnCondition> conditions = new ArrayList<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            conditions.add(condition(revision));
        }
        return new Command.Txn(conditions, operations(revision), operations(revision));
    }

    private TxnCondition condition(long revision) {
        Key key = keyOrCounter();
        return switch (random.nextInt(9)) {
            case 6 -> new TxnCondition.HolderIs(lock(), random.nextBoolean() ? 0 : lease(revision));
            case 7 -> new TxnCondition.QueueValuesAre(lock(), random.nextBoolean() ? 0 : lease(revision), holder());
            case 8 -> {
                TxnCondition.Relation[] relations = TxnCondition.Relation.values();
                yield new TxnCondition.CompareCount(
                        range(),
                        relations[random.nextInt(relations.length)],
                        random.nextInt(4),
                        random.nextBoolean() ? null : holder());
            }
            case 0 -> new TxnCondition.Exists(key, random.nextBoolean());
            case 1 -> new TxnCondition.ValueIs(key, value());
            case 2 -> {
                TxnCondition.Field[] fields = TxnCondition.Field.values();
                long expected = Math.max(0, revision - random.nextInt(30));
                yield new TxnCondition.FieldIs(key, fields[random.nextInt(fields.length)], expected);
            }
            case 3 -> new TxnCondition.FieldIs(key, TxnCondition.Field.VERSION, random.nextInt(3));
            default -> new TxnCondition.FieldIs(key, TxnCondition.Field.MOD_REVISION, 0);
        };
    }

    private List<TxnOperation> operations(long revision) {
        List<TxnOperation> operations = new ArrayList<>();
        Set<Key> written = new HashSet<>();
        for (int left = random.nextInt(6); left > 0; left--) {
            Key key = keyOrCounter();
            TxnOperation operation = switch (random.nextInt(6)) {
                case 5 ->
                    random.nextInt(3) == 0
                            ? new TxnOperation.Unlock(lock(), lease(revision))
                            : appendInTransaction(revision);
                case 0 -> new TxnOperation.Put(key, value(), random.nextInt(3) == 0 ? lease(revision) : 0);
                case 1 -> new TxnOperation.Delete(key);
                case 2 ->
                    new TxnOperation.Increment(key, random.nextInt(10) == 0 ? Long.MIN_VALUE : random.nextInt(9) - 4);
                default -> new TxnOperation.Get(key);
            };
            if (!operation.writes() || written.add(key)) {
                operations.add(operation);
            }
        }
        return operations;
    }

    private TxnOperation appendInTransaction(long revision) {
        int kind = random.nextInt(4);
        return new TxnOperation.Append(append(), kind == 1 ? lease(revision) : 0, kind > 1 ? ttl() : 0, kind == 3);
    }

    private Key keyOrCounter() {
        return random.nextInt(3) == 0 ? key() : Key.of("n" + random.nextInt(4));
    }

    Precondition precondition(long revision) {
        return switch (random.nextInt(6)) {
            case 0 -> Precondition.ABSENT;
            case 1 -> Precondition.PRESENT;
            case 2 -> new Precondition.ModRevision(1 + Math.max(0, revision - random.nextInt(30)));
            default -> Precondition.NONE;
        };
    }

    public Key key() {
        return Key.of(bytes(1, Key.BYTES_MAX));
    }

    public ByteBuffer value() {
        byte[] value = new byte[random.nextInt(oneLargeValueIn) == 0 ? random.nextInt(3_000) : random.nextInt(6)];
        random.nextBytes(value);
        return ByteBuffer.wrap(value).asReadOnlyBuffer();
    }

    /** Returns a prefix or an interval, which may be unbounded or reversed. */
    public KeyRange range() {
        if (random.nextInt(3) == 0) {
            return KeyRange.ofPrefix(bytes(0, Key.BYTES_MAX + 5));
        }
        return new KeyRange(bytes(0, Key.BYTES_MAX + 5), random.nextInt(4) == 0 ? null : bytes(0, Key.BYTES_MAX + 5));
    }

    /** Returns a page query with random options, including their extreme values. */
    public Query.Page page() {
        byte[] after = random.nextBoolean() ? null : bytes(0, Key.BYTES_MAX + 5);
        byte[] delimiter = random.nextBoolean() ? null : bytes(0, 2);
        if (after != null && delimiter != null && random.nextBoolean()) {
            after = concat(after, delimiter); // Often the name of a folder.
        }
        int folderPrefixBytes = random.nextInt(10) == 0 ? Integer.MAX_VALUE : random.nextInt(3);
        long bytesMax = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(2_000);
        int limit = random.nextBoolean() ? 1 + random.nextInt(5) : 1_000;
        return new Query.Page(
                range(),
                after,
                limit,
                bytesMax,
                random.nextBoolean(),
                random.nextBoolean(),
                delimiter,
                folderPrefixBytes);
    }

    /** Returns up to three bytes usually, and occasionally a length near the limit. */
    private byte[] bytes(int lengthMin, int lengthMax) {
        // Half of the long ones are near the limit of the older command versions.
        int longest = lengthMax > Key.SHORT_BYTES_MAX && random.nextBoolean()
                ? Key.SHORT_BYTES_MAX + random.nextInt(3)
                : lengthMax;
        int length = random.nextInt(30) == 0 ? longest - random.nextInt(2) : lengthMin + random.nextInt(4 - lengthMin);
        byte[] bytes = new byte[length];
        for (int at = 0; at < length; at++) {
            // Long keys differ only at the start and near the length limits, so that they share long prefixes.
            bytes[at] = at > 2 && at < Key.BYTES_MAX - 2 && Math.abs(at - Key.SHORT_BYTES_MAX) > 2
                    ? (byte) 0xff
                    : ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return bytes;
    }

    public static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    /** Decodes bytes as ISO 8859-1, so that the strings sort and compare like the unsigned bytes. */
    public static String latin(byte @Nullable [] bytes) {
        return bytes == null ? "(none)" : new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
