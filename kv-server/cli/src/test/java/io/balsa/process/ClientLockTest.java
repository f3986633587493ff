package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.DistributedLock;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.LeaderElection;
import io.balsa.testkit.ProcessCluster;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Java client's locks and elections against real servers, whose leader is killed. */
@Tag("slow")
final class ClientLockTest {
    /** Long enough for a busy machine to elect a leader within two thirds of it. */
    private static final Duration TTL = Duration.ofSeconds(12);

    private static final Duration LATE_MAX = Duration.ofSeconds(90);

    @Test
    @Timeout(300)
    void lockHolderAndWaitersSurviveALeaderCrash() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("client-lock", 3, "standard");
                BalsaClient one = client(cluster);
                BalsaClient other = client(cluster)) {
            Held held = one.lock("job").ttl(TTL).acquire(LATE_MAX);
            CompletableFuture<Held> next = other.lock("job").ttl(TTL).acquireAsync(LATE_MAX);
            cluster.awaitLeader().kill();
            one.put("job", "1", CallOption.fence(held), CallOption.exactlyOnce());
            assertThat(held.isAlive()).isTrue();
            assertThat(next).isNotDone();
            held.close();
            Held second = next.get(LATE_MAX.toSeconds(), TimeUnit.SECONDS);
            assertThat(second.fence()).isGreaterThan(held.fence());
            Assertions.assertThatThrownBy(() -> one.put("job", "late", CallOption.fence("job", held.fence())))
                    .isInstanceOf(FenceLostException.class);
            second.close();

            BlockingQueue<String> led = new LinkedBlockingQueue<>();
            LeaderElection first = elect(one.lock("service"), "first", led);
            assertThat(led.poll(LATE_MAX.toSeconds(), TimeUnit.SECONDS)).isEqualTo("first");
            LeaderElection behind = elect(other.lock("service"), "second", led);
            first.close();
            assertThat(led.poll(LATE_MAX.toSeconds(), TimeUnit.SECONDS)).isEqualTo("second");
            BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
            behind.onChange(leader -> leaders.add(leader.map(Holder::value).orElse("nobody")));
            assertThat(leaders.poll(LATE_MAX.toSeconds(), TimeUnit.SECONDS)).isEqualTo("second");
            assertThat(behind.leader().orElseThrow().value()).isEqualTo("second");
            behind.close();
            assertThat(leaders.poll(LATE_MAX.toSeconds(), TimeUnit.SECONDS)).isEqualTo("nobody");
            assertThat(one.locks("")).isEmpty();
        }
    }

    /** In whichever moment that is: else the others would wait for somebody who is gone, until the ttl is over. */
    @Test
    @Timeout(300)
    void cancelledAcquireLeavesNoQueueEntry() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("client-lock-left");
                BalsaClient one = client(cluster)) {
            Held held = one.lock("left").ttl(LATE_MAX).acquire(LATE_MAX);
            for (int i = 0; i < 20; i++) {
                try (BalsaClient hasty = client(cluster)) {
                    CompletableFuture<Held> coming =
                            hasty.lock("left").ttl(LATE_MAX).acquireAsync(LATE_MAX);
                    Thread.sleep(i / 2);
                    if (i % 2 == 0) {
                        coming.cancel(false);
                    } // Else it is given up as the client is closed.
                }
            }
            held.close();
            assertThat(one.lock("left").acquire(TTL).fence()).isGreaterThan(held.fence());
        }
    }

    private static LeaderElection elect(DistributedLock lock, String name, BlockingQueue<String> led) {
        return lock.ttl(TTL).value(name).elect(held -> {
            led.add(name);
            new CountDownLatch(1).await();
        });
    }

    private static BalsaClient client(ProcessCluster cluster) {
        return BalsaClient.builder()
                .endpoints(cluster.servers().stream()
                        .map(server -> server.http().toString())
                        .toList())
                .deadline(Duration.ofSeconds(30))
                .build();
    }
}
