package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.fuzz.Randomized;
import io.balsa.kv.RandomCommands;
import io.balsa.node.CorruptStoreException;
import io.balsa.storage.lmdb.Environments;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

final class KeyListTest {
    private static final String PREFIX = "p".repeat(4_000);
    private static final int LINKS = 8;

    private final StateLayout layout = new StateLayout(Path.of("data.mdb"));
    private Env<ByteBuffer> env;
    private Dbi<ByteBuffer> dbi;
    private Txn<ByteBuffer> txn;
    private KeyList list;

    @BeforeEach
    void open(@TempDir Path directory) {
        env = Environments.open(directory, 1 << 30, 1 << 30);
        dbi = Environments.tree(env);
        txn = env.txnWrite();
        list = new KeyList(dbi, layout, txn);
    }

    @AfterEach
    void close() {
        txn.close();
        env.close();
    }

    /** A scan verifies each row that it reads. All other keys are corrupt, so reading one more would fail. */
    @Test
    void pageAmongManyKeysWithALongPrefixReadsOnlyItsOwnRows() {
        int keys = 20_000;
        KeyNode leaf = KeyNode.ROOT;
        while (KeyNode.isLink(leaf.row(key(0)))) {
            leaf = leaf.child(leaf.row(key(0)));
        }
        ByteBuffer wrongChecksum = ByteBuffer.allocateDirect(StateLayout.CHECKSUM_BYTES);
        for (int i = 0; i < keys; i++) {
            list.add(key(i));
            if (i < 12_000 || i >= 12_100) {
                dbi.put(txn, layout.storedKey(leaf.row(key(i))), wrongChecksum);
            }
        }
        assertThat(dbi.stat(txn).entries).isEqualTo(keys + LINKS);

        List<byte[]> page =
                IntStream.range(12_000, 12_100).mapToObj(KeyListTest::key).toList();
        assertThat(scan(key(12_000), key(keys), false, 100)).containsExactlyElementsOf(page);
        assertThat(scan(key(0), key(12_100), true, 100))
                .containsExactlyElementsOf(
                        IntStream.range(0, 100).mapToObj(i -> key(12_099 - i)).toList());
        assertThatThrownBy(() -> scan(key(12_000), key(keys), false, 101)).isInstanceOf(CorruptStoreException.class);
    }

    @Test
    @Randomized
    @Tag("extended")
    void removingAllKeysLeavesNoRows() {
        Random random = new Random(RandomCommands.seed("KeyListTest"));
        List<byte[]> keys =
                Stream.generate(() -> LongKeys.next(random)).limit(500).toList();
        keys.forEach(list::add);
        assertThat(dbi.stat(txn).entries - list.links())
                .isEqualTo(keys.stream().map(ByteBuffer::wrap).distinct().count());

        keys.forEach(list::remove);
        assertThat(dbi.stat(txn).entries).isZero();
    }

    private List<byte[]> scan(byte[] start, byte[] end, boolean reverse, int limit) {
        List<byte[]> found = new ArrayList<>();
        try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
            Entries entries = new DiskEntries(layout, cursor, (key, bytesMax) -> key, start, end, reverse);
            while (found.size() < limit && entries.next()) {
                found.add(entries.key());
            }
        }
        return found;
    }

    private static byte[] key(int number) {
        return (PREFIX + (1_000_000 + number)).getBytes(StandardCharsets.UTF_8);
    }
}
