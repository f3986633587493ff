package io.balsa.benchmarks.hosts;

import io.balsa.client.DistributedLock;
import io.balsa.embedded.BalsaNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An embedded Balsa node with its default settings. */
final class BalsaCoordinator implements Coordinator {
    private static final Duration WAIT = Duration.ofHours(1);

    private final BalsaNode node;
    private final Duration ttl;

    BalsaCoordinator(int index, List<Integer> ports, Duration ttl) {
        this.ttl = ttl;
        Map<String, String> peers = new HashMap<>();
        for (int i = 0; i < ports.size(); i++) {
            peers.put(id(i), "127.0.0.1:" + ports.get(i));
        }
        node = BalsaNode.builder()
                .id(id(index))
                .dataDir(Path.of("data"))
                .peers(peers)
                .http("127.0.0.1:0")
                .start();
    }

    private static String id(int index) {
        return "n" + (index + 1);
    }

    @Override
    public Mutex mutex(String name) {
        DistributedLock lock = node.client().lock(name).ttl(ttl);
        return () -> lock.acquire(WAIT)::close;
    }

    @Override
    public boolean isRaftLeader() {
        return node.id().equals(node.client().cluster().leader());
    }
}
