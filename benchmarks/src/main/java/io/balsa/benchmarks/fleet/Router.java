package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends and retries background work as the Java client does, as far as that affects the servers' load. It uses the client's
 * own {@link Endpoints} and {@link RetryPacer}. Confined to its event loop.
 */
final class Router implements Scheduler {
    private static final long RENEWAL_TIMEOUT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3_500);
    private static final long OVERTAKEN_NANOS = TimeUnit.MILLISECONDS.toNanos(750);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * A request for the home server.
     *
     * @param job paces the retries
     * @param then receives the response, or {@link Reply#FAILED} at the deadline
     */
    record Call(boolean isRenewal, String request, Duration deadline, RetryPacer.Job job, Consumer<Reply> then) {}

    final RetryPacer pacer = new RetryPacer(this);
    final Endpoints endpoints;
    final Pools pools;

    private final EventLoop loop;
    private long nextProbeNanos = System.nanoTime();
    private boolean isCollecting;
    private @Nullable RenewalRound round;

    Router(EventLoop loop, List<InetSocketAddress> addresses, Pools pools) {
        this.loop = loop;
        this.pools = pools;
        this.endpoints =
                new Endpoints(addresses.stream().map(Router::endpoint).toList(), false, false, System::nanoTime);
    }

    static Endpoint endpoint(InetSocketAddress address) {
        return new Endpoint("http://127.0.0.1:" + address.getPort());
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Runnable arm(Duration delay, Runnable task) {
        Future<?> armed = loop.schedule(task, Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
        return () -> armed.cancel(false);
    }

    void call(Call call) {
        new Attempts(call).next();
    }

    /** Sends the first attempts of the renewals that {@code task} starts in one request. */
    void together(Runnable task) {
        isCollecting = true;
        task.run();
        isCollecting = false;
        RenewalRound collected = round;
        round = null;
        if (collected != null) {
            collected.send();
        }
    }

    private Exchange take(Endpoint server) {
        if (!isCollecting) {
            return pools.take(server);
        }
        round = round == null ? new RenewalRound(pools, server) : round;
        return round.join(server);
    }

    /** Asks another server than that of a silent stream whether it responds, unless that was just done. */
    void probe(Endpoint silent, Runnable then) {
        long sentAt = System.nanoTime();
        Endpoint other = endpoints.chooseHome(Set.of(silent));
        if (other != null && sentAt - nextProbeNanos >= 0 && endpoints.budget().take()) {
            nextProbeNanos = sentAt + PROBE_NANOS;
            pools.take(other).send(pools.request("GET /version", ""), reply -> {
                if (reply.status() != 0) {
                    endpoints.recordResponseTime(other, System.nanoTime() - sentAt);
                    then.run();
                }
            });
        }
    }

    private record Attempt(Endpoint server, Exchange exchange, long sentAtNanos) {}

    /** The attempts of one call. The first that is late stays open, and can still end the call. */
    private final class Attempts {
        private final Call call;
        private final long startNanos = System.nanoTime();
        private final Set<Endpoint> tried = new HashSet<>();
        private final List<Attempt> open = new ArrayList<>();
        private final Runnable cancelDeadline;
        private @Nullable Attempt current;
        private Runnable cancelStep = () -> {};
        private boolean hasEnded;

        Attempts(Call call) {
            this.call = call;
            this.cancelDeadline = arm(call.deadline(), () -> {
                if (current != null && isSilent(current)) {
                    endpoints.recordFailure(current.server);
                }
                end(Reply.FAILED);
            });
        }

        void next() {
            Endpoint server = endpoints.chooseHome(tried);
            if (server == null) {
                pause(Duration.ZERO);
                return;
            }
            Attempt attempt =
                    new Attempt(server, call.isRenewal() ? take(server) : pools.take(server), System.nanoTime());
            current = attempt;
            open.add(attempt);
            armTimeout(attempt);
            attempt.exchange.send(call.request(), reply -> received(attempt, reply));
        }

        private void armTimeout(Attempt attempt) {
            long deadline = call.deadline().toNanos();
            long left = leftNanos();
            long nanos = call.isRenewal()
                    ? Math.min(Math.max(left / 2, deadline / 3), RENEWAL_TIMEOUT_NANOS_MAX)
                    : deadline / 2;
            cancelStep = arm(
                    Duration.ofNanos(
                            isPatient()
                                    ? OVERTAKEN_NANOS
                                    : Math.max(nanos, endpoints.responseNanos(attempt.server) * 3 / 2)),
                    () -> late(attempt));
        }

        private long leftNanos() {
            return call.deadline().toNanos() - (System.nanoTime() - startNanos);
        }

        private boolean isPatient() {
            return call.job().mayWait && leftNanos() > call.deadline().toNanos() / 2 + OVERTAKEN_NANOS / 3;
        }

        private boolean isSilent(Attempt attempt) {
            return !endpoints.showsLife(attempt.server, (System.nanoTime() - attempt.sentAtNanos) / 2);
        }

        private void late(Attempt attempt) {
            boolean isFirst = open.size() == 1;
            if (System.nanoTime() - attempt.sentAtNanos < endpoints.responseNanos(attempt.server) * 3 / 2
                    || (isPatient() && !endpoints.hasAnsweredAfter(attempt.sentAtNanos + OVERTAKEN_NANOS))
                    || (endpoints.isUsable(attempt.server)
                            && !((isFirst || isSilent(attempt))
                                    && endpoints.budget().take()))) {
                armTimeout(attempt);
                return;
            }
            if (!isFirst) {
                open.remove(attempt);
                attempt.exchange.abandon();
                endpoints.recordFailure(attempt.server);
            }
            current = null;
            tried.add(attempt.server);
            next();
        }

        private void received(Attempt attempt, Reply reply) {
            if (reply.status() != 0) {
                endpoints.recordResponse(attempt.server);
                endpoints.recordResponseTime(attempt.server, System.nanoTime() - attempt.sentAtNanos);
            }
            if (!open.remove(attempt)) {
                return;
            }
            boolean isFinal =
                    reply.status() != 0 && reply.status() != 307 && reply.status() != 429 && reply.status() < 500;
            if (attempt.equals(current)) {
                current = null;
                cancelStep.run();
                if (isFinal) {
                    endpoints.settleAt(attempt.server);
                } else {
                    failed(attempt.server, reply);
                }
            }
            if (isFinal) {
                pacer.succeeded();
                end(reply);
            }
        }

        private void failed(Endpoint server, Reply reply) {
            if (reply.status() == 429 && !reply.body().contains("too_many_connections")) {
                pause(Duration.ofSeconds(1));
                return;
            }
            if (!reply.body().contains("not_applied")) {
                endpoints.recordFailure(server);
            }
            tried.add(server);
            next();
        }

        private void pause(Duration retryAfter) {
            tried.clear();
            if (!retryAfter.isZero()) {
                call.job().slowDown(retryAfter);
            }
            Duration usable = open.isEmpty()
                    ? call.deadline().multipliedBy(call.job().mayWait ? 12 : 15).dividedBy(20)
                    : call.deadline();
            Runnable cancelEnd = arm(usable.minusNanos(System.nanoTime() - startNanos), () -> end(Reply.FAILED));
            Runnable cancelRetry = call.job().retry(TimeLimit.FOREVER, () -> {
                cancelEnd.run();
                next();
            });
            cancelStep = () -> {
                cancelEnd.run();
                cancelRetry.run();
            };
        }

        private void end(Reply reply) {
            if (!hasEnded) {
                hasEnded = true;
                cancelStep.run();
                cancelDeadline.run();
                List<Attempt> unanswered = List.copyOf(open);
                open.clear();
                unanswered.forEach(attempt -> attempt.exchange.abandon());
                call.then().accept(reply);
            }
        }
    }
}
