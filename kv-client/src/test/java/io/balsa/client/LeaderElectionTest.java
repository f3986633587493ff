package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Work ends before leadership does, and a candidate that has led stands again. */
@Timeout(60)
final class LeaderElectionTest {
    private final FakeLocks locks = new FakeLocks();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private DistributedLock lock;

    @BeforeEach
    void connect() throws Exception {
        FakeServer server = new FakeServer(locks);
        BalsaClient client = BalsaClient.connect(server.url());
        opened.add(client);
        opened.add(server);
        lock = client.lock("job").ttl(Duration.ofSeconds(3));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private String next() throws InterruptedException {
        return events.poll(30, TimeUnit.SECONDS);
    }

    private LeaderElection elect(String name) {
        LeaderElection election = lock.elect(held -> {
            events.add(name + " leads");
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(name + " ends, " + (locks.queue().contains(held.fence()) ? "and held it" : "too late"));
            }
        });
        opened.add(0, election);
        return election;
    }

    @Test
    void closingAnElectionHandsOverLeadershipAfterTheLeaderTaskEnds() throws Exception {
        LeaderElection first = elect("first");
        assertThat(next()).isEqualTo("first leads");
        assertThat(first.isLeader()).isTrue();
        LeaderElection second = elect("second");
        Await.until(() -> locks.queue().size() == 2);
        assertThat(second.isLeader()).isFalse();
        assertThat(second.leader()).isPresent();
        first.close();
        assertThat(next()).isEqualTo("first ends, and held it");
        assertThat(next()).isEqualTo("second leads");
        assertThat(first.isLeader()).isFalse();
        second.close();
        second.close();
        assertThat(next()).isEqualTo("second ends, and held it");
        Await.until(() -> locks.queue().isEmpty());
    }

    @Test
    void leaderThatLosesItsLockIsInterruptedAndCampaignsAgain() throws Exception {
        elect("a");
        assertThat(next()).isEqualTo("a leads");
        locks.revoke(locks.queue().get(0));
        assertThat(next()).isEqualTo("a ends, too late");
        assertThat(next()).isEqualTo("a leads");
    }

    @Test
    void leaderWhoseTaskThrowsYieldsToAnotherCandidate() throws Exception {
        AtomicInteger terms = new AtomicInteger();
        LeaderElection failing = lock.elect(held -> {
            events.add("failing leads");
            if (terms.getAndIncrement() == 0) {
                throw new IllegalStateException("as the test asked");
            }
        });
        opened.add(0, failing);
        assertThat(next()).isEqualTo("failing leads");
        elect("other");
        assertThat(next()).isEqualTo("other leads");
    }

    @Test
    void leaderTaskCanCloseItsOwnElection() throws Exception {
        List<LeaderElection> own = new ArrayList<>();
        CountDownLatch made = new CountDownLatch(1);
        own.add(lock.elect(held -> {
            made.await();
            own.get(0).close();
            events.add("closed");
        }));
        made.countDown();
        assertThat(next()).isEqualTo("closed");
        Await.until(() -> locks.queue().isEmpty());
        Await.gracePeriod();
        assertThat(locks.queue()).isEmpty();
    }
}
