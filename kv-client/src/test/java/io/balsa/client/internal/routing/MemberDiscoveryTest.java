package io.balsa.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ManualClock;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order in which the status poll tries the servers, none of which responds. */
final class MemberDiscoveryTest {
    private static final Endpoint LEADER = Endpoint.parse("http://leader");
    private static final Endpoint ONE = Endpoint.parse("http://one");
    private static final Endpoint TWO = Endpoint.parse("http://two");

    private final ManualClock clock = new ManualClock();
    private final Endpoints endpoints = new Endpoints(List.of(LEADER, ONE, TWO), true, true, clock::nanoTime);
    private final List<Endpoint> polled = new ArrayList<>();
    private final List<Endpoint> urgent = new ArrayList<>();

    private List<Endpoint> poll(boolean isWaitingForLock) {
        endpoints.setLeader(LEADER);
        HttpTransport transport = new Unreachable();
        MemberDiscovery discovery = new MemberDiscovery(
                endpoints, transport, transport, new RetryPacer(clock), clock, () -> isWaitingForLock);
        discovery.start();
        clock.advance(Duration.ofSeconds(1));
        discovery.refreshIfDue();
        clock.advance(Duration.ZERO);
        return polled;
    }

    @Test
    void theLeaderComesFirst() {
        assertThat(poll(false)).startsWith(LEADER).hasSize(3);
        assertThat(urgent).isEmpty();
    }

    @Test
    void aClientThatWaitsForALockAsksTheLeaderOnTheConnectionOfItsRenewals() {
        assertThat(poll(true)).startsWith(LEADER).hasSize(3);
        assertThat(urgent).containsExactly(LEADER);
    }

    @Test
    void aBackoffDelaysThePollUntilItEndsButNotForever() {
        HttpTransport transport = new Unreachable();
        RetryPacer pacer = new RetryPacer(clock);
        MemberDiscovery discovery = new MemberDiscovery(endpoints, transport, transport, pacer, clock, () -> false);
        discovery.start();
        pacer.new Job().retry(Duration.ofDays(1), () -> {});
        IntConsumer pass = seconds -> IntStream.range(0, seconds).forEach(second -> {
            clock.advance(Duration.ofSeconds(1));
            discovery.refreshIfDue();
            clock.advance(Duration.ZERO);
        });

        pass.accept(45);
        assertThat(polled).hasSize(2 * 3);

        pacer.succeeded();
        pass.accept(1);
        assertThat(polled).hasSize(3 * 3);
    }

    private final class Unreachable implements HttpTransport, HttpTransport.Exchange {
        @Override
        public Exchange open(Endpoint endpoint, Request request) {
            polled.add(endpoint);
            return this;
        }

        @Override
        public Exchange openUrgent(Endpoint endpoint, Request request) {
            urgent.add(endpoint);
            return open(endpoint, request);
        }

        @Override
        public Stream stream(Endpoint endpoint, Request request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Reply> reply() {
            return CompletableFuture.failedFuture(new TransportException("refused", false, null));
        }

        @Override
        public boolean maybeSent() {
            return false;
        }

        @Override
        public boolean abortUnsent(String why) {
            return false;
        }

        @Override
        public void start() {}

        @Override
        public void abort() {}

        @Override
        public void close() {}
    }
}
