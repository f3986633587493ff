package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.storage.lmdb.Environments;
import io.balsa.storage.lmdb.TreeWalk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/** Whatever LMDB makes of a file by itself is whole to the scrub, with pages of any size. */
@Randomized
@Tag("extended")
final class ScrubOfPlainLmdbTest {
    private static final long MAP_BYTES = 1L << 30;
    private static final int PARTS = 10;
    private static final int TRANSACTIONS_OF_A_PART = 30;

    @TempDir
    Path directory;

    private static long seed() {
        long seed = RandomInputs.seed();
        System.out.println("ScrubOfPlainLmdbTest: -Dbalsa.seed=" + seed);
        return seed;
    }

    /** A run of pages that a transaction has written keeps its length when what it holds becomes smaller. */
    @Test
    void scrubAcceptsAShrunkLmdbValueThatKeepsItsUnusedOverflowPages() {
        try (Env<ByteBuffer> env = Environments.open(directory, MAP_BYTES, MAP_BYTES)) {
            Dbi<ByteBuffer> dbi = Environments.tree(env);
            ByteBuffer key = ByteBuffer.allocateDirect(1);
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                dbi.reserve(txn, key, 20 * LmdbPage.BYTES);
                dbi.reserve(txn, key, 10);
                txn.commit();
            }
            assertThat(scrub()).isEqualTo(1);
        }
    }

    /** Who writes to an empty tree has no page to free. */
    @Test
    void scrubAcceptsATreeThatIsEmptiedAndRefilled() {
        try (Env<ByteBuffer> env = Environments.open(directory, MAP_BYTES, MAP_BYTES)) {
            Dbi<ByteBuffer> dbi = Environments.tree(env);
            ByteBuffer record = ByteBuffer.allocateDirect(8);
            for (int times = 0; times < 5; times++) {
                dbi.put(record, record);
                assertThat(scrub()).isEqualTo(1);
                dbi.delete(record);
                assertThat(scrub()).isZero();
            }
        }
    }

    private long scrub() {
        return Scrub.scrub(directory.resolve("data.mdb"), TreeWalk.Order.BYTES, (key, value) -> {})
                .records();
    }

    @Test
    void scrubPassesWithTheSystemPageSize() throws IOException {
        change(directory, seed());
    }

    @Test
    @Tag("slow")
    void scrubPassesWith16KibPages() throws Exception {
        assertWhole(16 << 10, 16 << 10);
    }

    @Test
    @Tag("slow")
    void scrubPassesWithLmdbsLargestPagesOnA64KibSystem() throws Exception {
        assertWhole(64 << 10, 32 << 10);
    }

    private void assertWhole(int systemPageBytes, int pageBytes) throws Exception {
        List<String> printed = new PageSizeOverride(directory)
                .run(systemPageBytes, Changes.class, List.of(directory.toString(), Long.toString(seed())));
        assertThat(printed).containsExactly("whole, with pages of " + pageBytes);
    }

    /** Returns what the pages take. */
    private static int change(Path directory, long seed) throws IOException {
        int pageBytes = 0;
        for (TreeWalk.Order order : TreeWalk.Order.values()) {
            Path own = Files.createDirectory(directory.resolve(order.name()));
            try (LmdbChanges changes = new LmdbChanges(own, order, seed)) {
                for (int part = 0; part < PARTS; part++) {
                    changes.run(TRANSACTIONS_OF_A_PART);
                    changes.checkConcurrentCopy(part);
                }
                pageBytes = changes.pageBytes();
            }
        }
        return pageBytes;
    }

    /** The program that is given other pages. */
    static final class Changes {
        private Changes() {}

        public static void main(String[] args) {
            try {
                System.out.println("whole, with pages of " + change(Path.of(args[0]), Long.parseLong(args[1])));
            } catch (IOException | RuntimeException | AssertionError failure) {
                System.out.println(failure);
            }
        }
    }
}
