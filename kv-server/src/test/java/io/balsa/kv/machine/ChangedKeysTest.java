package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.Randomized;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RandomCommands;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** {@link Query.Since} turns an old listing into the current one, or says that it cannot. */
final class ChangedKeysTest {
    private static final KeyRange ALL = KeyRange.ofPrefix(new byte[0]);

    private final ChangeLog log = new ChangeLog(256 << 20);
    private final KvStateMachine machine = new KvStateMachine(new MemoryState(), log);

    @Test
    @Randomized
    void changesOfAnyCommandsTurnAnOldListingIntoTheCurrentOne() {
        Random random = new Random(RandomCommands.seed("ChangedKeysTest"));
        RandomCommands commands = new RandomCommands(random);
        int changes = 0;
        for (int round = 0; round < 400; round++) {
            Query.Page query = commands.page();
            long since = machine.revision();
            Map<Key, KeyValue> listing = list(query);
            for (int i = random.nextInt(30); i > 0; i--) {
                apply(commands.next(machine.revision()));
                if (random.nextBoolean()) {
                    log.publish(machine.revision());
                }
            }
            byte[] after = query.after();
            do {
                QueryResult.Since page = (QueryResult.Since)
                        inSlices(new Query.Since(since, page(query, after, query.limit(), query.bytesMax())));
                List<KeyValue> written = page.written().items();
                assertThat(written.size() + page.deleted().size()).isLessThanOrEqualTo(query.limit());
                assertThat(written).allMatch(item -> item.modRevision() > since);
                written.forEach(item -> listing.put(item.key(), item));
                page.deleted().forEach(listing::remove);
                changes += written.size() + page.deleted().size();
                after = page.written().last();
            } while (after != null);
            assertThat(listing).as("round %d", round).isEqualTo(list(query));
        }
        assertThat(changes).isGreaterThan(100);
    }

    @Test
    void lockIsNotMistakenForAKeyOfItsName() {
        apply(new LeaseCommand.Acquire(Key.of("a"), 1_000, 0, ByteBuffer.allocate(0)));

        assertThat(((QueryResult.Since) inSlices(since(0))).deleted()).isEmpty();
    }

    @Test
    void searchStartsAgainIfTheStoreChangesBetweenSlices() {
        put("b", 1);
        put("c", 1);
        Query.Since query = since(0);
        assertThat(machine.querySlice(query, 1)).isNull();
        put("a", 1);

        assertThat(((QueryResult.Since) inSlices(query)).written().items())
                .extracting(item -> item.key().toString())
                .containsExactly("a", "b", "c");
    }

    @Test
    void changesThatHaveLeftTheLogAreReportedAsEvicted() {
        log.setBytesMax(1 << 20);
        for (int i = 0; i < 4; i++) {
            put("a", 1 << 19);
        }

        QueryResult.Evicted evicted = (QueryResult.Evicted) inSlices(since(0));
        assertThat(inSlices(since(evicted.oldest() - 1))).isEqualTo(evicted);
        assertThat(inSlices(since(evicted.oldest()))).isInstanceOf(QueryResult.Since.class);
    }

    @Test
    void searchIsBoundedEvenIfTheLogIsLarger() {
        for (int i = 0; i < 70; i++) {
            put("a", 1 << 20);
        }
        assertThat(log.evictedRevision()).isZero();

        QueryResult.Evicted evicted = (QueryResult.Evicted) inSlices(since(0));
        assertThat(evicted.oldest()).isBetween(6L, 8L);
        assertThat(inSlices(since(evicted.oldest()))).isInstanceOf(QueryResult.Since.class);
    }

    private void apply(Command command) {
        machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private void put(String key, int valueBytes) {
        apply(new Command.Put(Key.of(key), ByteBuffer.allocate(valueBytes), Precondition.NONE, false));
        log.publish(machine.revision());
    }

    private QueryResult inSlices(Query query) {
        while (true) {
            QueryResult result = machine.querySlice(query, 500);
            if (result != null) {
                return result;
            }
        }
    }

    private Map<Key, KeyValue> list(Query.Page query) {
        Map<Key, KeyValue> listing = new TreeMap<>();
        ((QueryResult.Page) machine.query(page(query, query.after(), Integer.MAX_VALUE, Long.MAX_VALUE)))
                .items()
                .forEach(item -> listing.put(item.key(), item));
        return listing;
    }

    private static Query.Page page(Query.Page of, byte @Nullable [] after, int limit, long bytesMax) {
        return new Query.Page(of.range(), after, limit, bytesMax, of.keysOnly(), of.reverse(), null, 0);
    }

    private static Query.Since since(long revision) {
        return new Query.Since(revision, new Query.Page(ALL, null, 10, Long.MAX_VALUE, false, false, null, 0));
    }
}
