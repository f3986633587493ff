package io.balsa.process;

import static io.balsa.client.Txn.delete;
import static io.balsa.client.Txn.put;
import static io.balsa.client.Txn.when;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import io.balsa.testkit.ProcessCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the Java client's watches when a real server has discarded the changes that they missed. */
@Tag("slow")
final class ClientWatchTest {
    private static final int PAIRS = 10;
    private static final Duration LONG = Duration.ofMinutes(2);

    /** Keeps a copy, and notes the first change that does not follow from it. */
    private static class Copy implements WatchListener {
        private final Map<Key, KeyValue> keys = new TreeMap<>();
        private boolean isListing = true;
        private volatile long revision;
        private int resets;
        private volatile String wrong = "";

        @Override
        public void changed(Changes changes) {
            if (!isListing
                    && (changes.revision() <= revision || changes.changes().size() != 2)) {
                note(changes + " behind " + revision);
            }
            for (Change change : changes.changes()) {
                KeyValue before = keys.remove(change.key());
                change.now().ifPresent(now -> {
                    keys.put(now.key(), now);
                    if (!isListing && now.version() != (before == null ? 1 : before.version() + 1)) {
                        note(now + " follows " + before);
                    }
                });
            }
            revision = Math.max(revision, changes.revision());
        }

        private void note(String mistake) {
            wrong = wrong.isEmpty() ? mistake : wrong;
        }

        @Override
        public void reset(long last) {
            resets++;
            keys.clear();
            isListing = true;
        }

        @Override
        public void progress(long last) {
            isListing = false;
            revision = last;
        }
    }

    /** One is cut off, the other is busy, while more is changed than the server remembers. */
    @Test
    @Timeout(300)
    void watchThatFellBehindCompactionResetsAndReloadsAllKeys() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("client-away", 1, "standard", "--watch-mb", "1");
                TcpProxy proxy = new TcpProxy(
                        Ports.free(), cluster.servers().get(0).http().getPort());
                BalsaClient cutOff = client(List.of("http://127.0.0.1:" + proxy.port()));
                BalsaClient client = client(cluster)) {
            client.commit(when().then(put("w/gone", "x"), put("w/gone too", "x")));
            CachedPrefix cached = cutOff.cached("w/");
            CountDownLatch mayGoOn = new CountDownLatch(1);
            Copy slow = new Copy() {
                @Override
                public void progress(long last) {
                    super.progress(last);
                    try {
                        mayGoOn.await();
                    } catch (InterruptedException interrupted) {
                        throw new AssertionError(interrupted);
                    }
                }
            };
            client.watch(Watched.prefix("w/").initial(), slow);
            await().until(() -> slow.revision > 0);
            proxy.cut(TcpProxy.Direction.BACK);
            proxy.closeConnections();

            client.commit(when().then(delete("w/gone"), delete("w/gone too")));
            long last = 0;
            for (int i = 0; i < 600; i++) {
                last = write(client, i, i + "x".repeat(50_000));
            }
            assertThat(cached.snapshot()).hasSize(2);
            mayGoOn.countDown();
            proxy.heal();
            assertThat(cached.await(last, LONG)).isTrue();
            long expected = last;
            await().atMost(LONG).until(() -> slow.revision >= expected);
            assertThat(slow.resets).isPositive();
            assertThat(slow.wrong).isEmpty();
            assertThat(cached.snapshot()).isEqualTo(listed(client)).isEqualTo(slow.keys);
        }
    }

    /** Two keys at once, which nobody may see apart. Returns the revision. */
    private static long write(BalsaClient client, int number, String value) {
        int pair = number % PAIRS;
        return client.commit(when().then(put("w/a" + pair, value), put("w/b" + pair, value)))
                .revision();
    }

    private static Map<Key, KeyValue> listed(BalsaClient client) {
        return client.list(ListQuery.prefix("w/")).collect(Collectors.toMap(KeyValue::key, item -> item));
    }

    private static BalsaClient client(ProcessCluster cluster) {
        return client(cluster.servers().stream()
                .map(server -> server.http().toString())
                .toList());
    }

    private static BalsaClient client(List<String> urls) {
        return BalsaClient.builder()
                .endpoints(urls)
                .discovery(false) // The advertised address would bypass the proxy.
                .deadline(Duration.ofSeconds(60))
                .build();
    }
}
