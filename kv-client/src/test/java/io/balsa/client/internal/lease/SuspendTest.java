package io.balsa.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientInternals;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.Lease;
import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.support.Supervisor;
import io.balsa.client.internal.support.SuspendAwareClock;
import io.balsa.client.internal.support.TimerThread;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leases on a machine that is suspended: the wall clock jumps, while the monotonic clock and the timers do not. */
@Timeout(60)
final class SuspendTest {
    private final AtomicLong jumpMillis = new AtomicLong();
    private final FakeServer server =
            new FakeServer(request -> Response.json(200, "{\"lease\":7,\"ttlMillis\":3600000}"));
    private final BalsaClient client = BalsaClient.connect(server.url());
    private final TimerThread timer;
    private final Supervisor supervisor;
    private final Lease lease;

    SuspendTest() throws Exception {
        SuspendAwareClock clock = new SuspendAwareClock(() -> System.currentTimeMillis() + jumpMillis.get());
        timer = new TimerThread(clock);
        supervisor = new Supervisor(timer, ClientInternals.parts(client).watches()::run);
        Leases leases = new Leases(ClientInternals.calls(client), timer, Runnable::run, Observers.NONE, supervisor);
        lease = leases.startRenewing(
                new LeaseCalls.Granted(7, Duration.ofHours(1)),
                Endpoints.only(Endpoint.parse("http://unused.invalid")).cluster(),
                clock.nanos());
    }

    @AfterEach
    void close() {
        supervisor.close();
        timer.close();
        client.close();
        server.close();
    }

    private void jump(long minutes) {
        jumpMillis.addAndGet(TimeUnit.MINUTES.toMillis(minutes));
    }

    @Test
    void leaseIsNotAliveAfterASystemSleepLongerThanItsTtl() {
        jump(41);
        assertThat(lease.isAlive()).isFalse();
    }

    @Test
    void leaseLossIsReportedAfterASystemSleepWithoutWaitingForTheNextRenewal() throws Exception {
        jump(41);
        assertThat(lease.lost().get()).startsWith("the lease was not renewed within");
    }

    @Test
    void overdueLeaseRenewalIsSentAfterASystemSleepShorterThanTheTtl() {
        jump(30);
        Await.until(() -> lease.remaining().toMinutes() > 35);
        assertThat(server.requests()).isNotEmpty();
    }

    @Test
    void settingTheClockBackNeitherExtendsALeaseNorHidesExpiryDuringSystemSleep() {
        jump(-600);
        assertThat(lease.remaining()).isBetween(Duration.ofMinutes(35), Duration.ofMinutes(40));
        jump(41);
        assertThat(lease.isAlive()).isFalse();
    }
}
