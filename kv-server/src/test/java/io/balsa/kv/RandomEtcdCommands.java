package io.balsa.kv;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates the commands of the etcd port: transactions with ranges, comparisons and nesting, and etcd leases. */
public final class RandomEtcdCommands {
    private static final int KEYS = 8;
    private static final int LEASES_REMEMBERED = 4;

    /** Client-chosen lease IDs that no revision reaches. The last one collides with a server-generated ID. */
    private static final List<Long> CHOSEN_IDS = List.of(-1L, Long.MIN_VALUE, Long.MAX_VALUE, (1L << 52) + 100);

    private final RandomGenerator random;
    private final String prefix;
    private final boolean readsThePast;
    private final List<Long> leases = new ArrayList<>(List.of(-1L));
    private long revision;
    private boolean hasLargeValues;

    /** The commands write only keys that begin with {@code prefix}, and create only {@link #keys}. */
    public RandomEtcdCommands(RandomGenerator random, String prefix, boolean readsThePast) {
        this.random = random;
        this.prefix = prefix;
        this.readsThePast = readsThePast;
    }

    /** Makes half of the values about 1 KiB long, which is the size from which history omits them. */
    public void useLargeValues() {
        hasLargeValues = true;
    }

    public List<Key> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> Key.of(prefix + i)).toList();
    }

    /** Remembers a granted lease of either kind for later commands. */
    public void observe(Outcome outcome) {
        if (outcome instanceof Outcome.Granted granted && !leases.contains(granted.lease())) {
            leases.add(granted.lease());
            if (leases.size() > LEASES_REMEMBERED) {
                leases.remove(0);
            }
        }
    }

    public Command next(long currentRevision) {
        revision = currentRevision;
        return switch (random.nextInt(16)) {
            case 0, 1 -> new LeaseCommand.GrantEtcd(random.nextBoolean() ? 0 : oneOf(CHOSEN_IDS), 1_000);
            case 2 -> new LeaseCommand.KeepAlive(oneOf(leases), 0, LeaseKind.ETCD);
            case 3 -> new LeaseCommand.Revoke(oneOf(leases), LeaseKind.ETCD);
            case 4, 5, 6 -> new Command.Txn(List.of(), List.of(update()), List.of());
            default -> txn(0);
        };
    }

    private Command.Txn txn(int depth) {
        while (true) {
            List<TxnCondition> conditions = upTo(2, this::condition);
            List<TxnOperation> then = upTo(4, () -> operation(depth));
            List<TxnOperation> otherwise = upTo(3, () -> operation(depth));
            try {
                return new Command.Txn(conditions, then, otherwise);
            } catch (IllegalArgumentException writtenTwice) {
                // The transaction writes a key twice; generate another.
            }
        }
    }

    private TxnCondition condition() {
        TxnCondition.Relation relation = oneOf(List.of(TxnCondition.Relation.values()));
        if (random.nextInt(4) == 0) {
            return new TxnCondition.CompareValue(range(), relation, value());
        }
        TxnCondition.Target target = oneOf(List.of(TxnCondition.Target.values()));
        long operand = switch (target) {
            case VERSION -> random.nextInt(4);
            case LEASE -> oneOf(leases);
            case MOD_REVISION, CREATE_REVISION -> recentRevision();
        };
        return new TxnCondition.CompareNumber(range(), target, relation, random.nextInt(4) == 0 ? 0 : operand);
    }

    private TxnOperation operation(int depth) {
        return switch (random.nextInt(depth < 2 ? 12 : 10)) {
            case 0, 1, 2, 3 -> update();
            case 4 -> new TxnOperation.DeleteRange(range(), random.nextBoolean());
            case 5 ->
                oneOf(List.of(
                        new TxnOperation.Put(key(), value(), Math.max(0, oneOf(leases))),
                        new TxnOperation.Get(key()),
                        new TxnOperation.Delete(key())));
            case 10, 11 -> new TxnOperation.Nested(txn(depth + 1));
            default -> new TxnOperation.GetRange(read());
        };
    }

    private TxnOperation update() {
        Long lease = random.nextInt(10) == 0 ? null : Long.valueOf(random.nextInt(3) == 0 ? oneOf(leases) : 0);
        return new TxnOperation.Update(key(), random.nextInt(10) == 0 ? null : value(), lease, random.nextBoolean());
    }

    private RangeRead read() {
        return new RangeRead(
                range(),
                readsThePast && random.nextInt(4) == 0 ? recentRevision() : 0,
                random.nextInt(4),
                oneOf(List.of(RangeRead.Content.values())),
                oneOf(List.of(RangeRead.Order.values())),
                random.nextBoolean(),
                revisions(),
                revisions());
    }

    private RangeRead.Revisions revisions() {
        return switch (random.nextInt(8)) {
            case 0 -> new RangeRead.Revisions(recentRevision(), Long.MAX_VALUE);
            case 1 -> new RangeRead.Revisions(0, recentRevision());
            default -> RangeRead.Revisions.ALL;
        };
    }

    /** Returns a recent revision, or the next one, which does not exist yet. */
    private long recentRevision() {
        return Math.max(0, revision + 1 - random.nextLong(1L << random.nextInt(1, 8)));
    }

    /** One key, the whole prefix, or an interval that may be empty or reversed. */
    private KeyRange range() {
        return switch (random.nextInt(4)) {
            case 0 -> KeyRange.of(key());
            case 1 -> KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.UTF_8));
            default -> new KeyRange(key().toBytes(), key().toBytes());
        };
    }

    private Key key() {
        return Key.of(prefix + random.nextInt(KEYS));
    }

    /** Few different values, so that comparisons tie, with bytes on both sides of the sign bit. */
    private ByteBuffer value() {
        byte[] value = new byte[random.nextInt(3)];
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) (random.nextBoolean() ? 0x01 : 0xfe);
        }
        if (hasLargeValues && random.nextBoolean()) {
            value = Arrays.copyOf(value, value.length + 1_023);
        }
        return ByteBuffer.wrap(value).asReadOnlyBuffer();
    }

    private <T> List<T> upTo(int max, Supplier<T> item) {
        return Stream.generate(item).limit(random.nextInt(max + 1)).toList();
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
