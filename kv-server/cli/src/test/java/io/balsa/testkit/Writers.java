package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Threads that create unique keys as fast as possible, rotating through the servers, and record each write's outcome.
 */
public final class Writers implements AutoCloseable {

    /** The initial pause after a rejected write. It avoids spinning, but is short compared with an election. */
    private static final long BACKOFF_NANOS = 5_000_000;

    /** The pause doubles up to this limit while a server keeps rejecting writes, which leaves it CPU time to start. */
    private static final long BACKOFF_NANOS_MAX = 160_000_000;

    private final KvHttp kv;
    private final List<URI> servers;
    private final History history = new History();
    private final LoadThreads threads = new LoadThreads();
    private volatile boolean awaited;

    private Writers(ProcessCluster cluster, int count) {
        this.kv = cluster.kv();
        this.servers = cluster.servers().stream().map(ServerProcess::http).toList();
        threads.start("writer", count, this::run);
    }

    public static Writers start(ProcessCluster cluster, int count) {
        return new Writers(cluster, count);
    }

    private void run(int first) {
        long[] pauses = new long[servers.size()];
        for (int i = first; !threads.isStopped(); i++) {
            int server = i % servers.size();
            boolean rejected = write(servers.get(server)) == KvHttp.Outcome.NOT_APPLIED;
            pauses[server] = rejected ? Math.min(Math.max(BACKOFF_NANOS, 2 * pauses[server]), BACKOFF_NANOS_MAX) : 0;
            pause(pauses[server]);
        }
    }

    /** Ends early once the test waits for writes, so that the fault that follows meets the full load. */
    private void pause(long nanos) {
        for (long paused = 0; paused < nanos && (paused == 0 || !awaited); paused += BACKOFF_NANOS) {
            LockSupport.parkNanos(BACKOFF_NANOS);
        }
    }

    private KvHttp.Outcome write(URI server) {
        History.Register register =
                history.newRegister(ThreadLocalRandom.current().nextInt(200));
        KvHttp.Outcome outcome = kv.create(server, register.key(), register.beginWrite());
        register.endWrite(outcome);
        return outcome;
    }

    /** Waits until {@code more} additional writes are acknowledged. */
    public void awaitApplied(int more) {
        long target = history.acknowledged() + more;
        awaited = true;
        await(more + " more acknowledged writes")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> {
                    threads.rethrow();
                    return history.acknowledged() >= target;
                });
        awaited = false;
    }

    /** Stops the load, and waits for the requests in flight. */
    public void stop() {
        threads.stop();
    }

    /**
     * Checks that all servers have the same data: acknowledged writes were applied exactly once, rejected ones never,
     * and those with an unknown outcome at most once. Call it after {@link #stop}.
     */
    public void verify(ProcessCluster cluster) throws IOException, InterruptedException {
        cluster.awaitSameRevision();
        Map<String, KvHttp.Item> content = null;
        for (ServerProcess server : cluster.servers()) {
            Map<String, KvHttp.Item> own = kv.listAll(server.http(), History.PREFIX, "stale");
            if (content == null) {
                content = own;
                history.check(server.id(), content);
                assertThat(history.violations()).isEmpty();
            } else {
                assertThat(own).as("the content of %s", server).isEqualTo(content);
            }
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
