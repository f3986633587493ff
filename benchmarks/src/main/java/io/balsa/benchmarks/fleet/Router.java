package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.benchmarks.fleet.Pools.Lane;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses servers, retries and searches for the leader as the Java client does, as far as that affects the servers' load.
 * It uses the client's own {@link RetryPacer}. Confined to its event loop.
 */
final class Router implements Scheduler {
    /** A server's silence for this long starts a leader search, unless the call is paced. */
    private static final Duration SILENCE = Duration.ofMillis(100);

    private static final Duration STATUS_MAX = Duration.ofSeconds(3);
    private static final long ATTEMPT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long PROBE_PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int NONE = -1;

    /**
     * A request for the leader.
     *
     * @param job paces the retries, always or, in the main lane, if the call starts during a backoff
     * @param then receives the response, or {@link Reply#FAILED} at the deadline
     */
    record Call(Lane lane, String request, Duration deadline, RetryPacer.Job job, Consumer<Reply> then) {}

    final RetryPacer pacer = new RetryPacer(this);
    final Pools pools;
    private final EventLoop loop;
    private final List<Server> servers;
    private final List<Runnable> searchWaiters = new ArrayList<>();
    private long routeChanges;
    private long polledAtNanos = System.nanoTime() - POLL_NANOS;
    private boolean isPolling;
    private int preferred;
    private int leader = NONE;
    private boolean isCollecting;
    private @Nullable RenewalRound round;

    /** What the instance knows about one server. */
    private static final class Server {
        final Endpoint endpoint;
        boolean hasFailed;
        long probeAtNanos = System.nanoTime();
        long probePauseNanos = PROBE_PAUSE_NANOS_MIN;

        Server(InetSocketAddress address) {
            endpoint = Endpoint.parse("http://127.0.0.1:" + address.getPort());
        }
    }

    Router(EventLoop loop, List<InetSocketAddress> addresses, Pools pools) {
        this.loop = loop;
        this.pools = pools;
        this.servers = addresses.stream().map(Server::new).toList();
        this.preferred = ThreadLocalRandom.current().nextInt(servers.size());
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

    /** Returns the first server that is not in {@code tried}, starting with the preferred one, or a negative number. */
    int choose(BitSet tried) {
        return IntStream.range(0, servers.size())
                .map(i -> (preferred + i) % servers.size())
                .filter(server -> !tried.get(server))
                .findFirst()
                .orElse(NONE);
    }

    long routeChanges() {
        return routeChanges;
    }

    /** Starts a call, and returns an action that cancels it. */
    Runnable call(Call call) {
        Attempts attempts = new Attempts(call);
        attempts.next();
        return attempts::release;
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

    private Exchange take(Lane lane, int server) {
        if (!isCollecting || lane != Lane.RENEWALS) {
            return pools.take(lane, server);
        }
        round = round == null ? new RenewalRound(pools, server) : round;
        return round.join(server);
    }

    /** The attempts of one call. The first that is overdue stays open, and can still end the call. */
    private final class Attempts {
        private final Call call;
        private final boolean isPaced;
        private final long startNanos = System.nanoTime();
        private final Backoff backoff = new Backoff();
        private final BitSet tried = new BitSet();
        private final Runnable cancelDeadline;
        private final List<Exchange> open = new ArrayList<>();
        private Runnable cancelStep = () -> {};
        private int attempt;
        private boolean hasEnded;

        Attempts(Call call) {
            this.call = call;
            this.isPaced = call.lane() != Lane.MAIN || call.job().isBackingOff();
            this.cancelDeadline = arm(call.deadline(), () -> end(Reply.FAILED));
        }

        void next() {
            if (leader == NONE && !isPaced) {
                search(this::send);
            } else {
                send();
            }
        }

        private void send() {
            if (hasEnded) {
                return;
            }
            cancelStep.run();
            int server = leader == NONE || tried.get(leader) ? choose(tried) : leader;
            if (server == NONE) {
                pause(Duration.ZERO);
                return;
            }
            int number = ++attempt;
            long sentAt = System.nanoTime();
            Exchange connection = take(call.lane(), server);
            open.add(connection);
            Runnable cancelTimeout = arm(timeout(server, sentAt), () -> abandon(server, connection));
            Runnable cancelSearch = isPaced
                    ? () -> {}
                    : arm(
                            SILENCE,
                            () -> search(() -> {
                                if (number == attempt && leader != server && leader != NONE) {
                                    abandon(server, connection);
                                }
                            }));
            cancelStep = () -> {
                attempt++;
                cancelTimeout.run();
                cancelSearch.run();
            };
            connection.send(call.request(), reply -> {
                if (open.remove(connection)) {
                    received(server, reply, number == attempt, System.nanoTime() - sentAt);
                }
            });
        }

        private Duration timeout(int server, long nowNanos) {
            long elapsed = nowNanos - startNanos;
            long deadline = call.deadline().toNanos();
            long nanos = call.lane() == Lane.RENEWALS
                    ? pacer.timeoutNanos(servers.get(server).endpoint, pacer.ageNanos(elapsed), deadline)
                    : (deadline - elapsed) / 2;
            return Duration.ofNanos(Math.max(nanos, ATTEMPT_NANOS_MIN));
        }

        private void abandon(int server, Exchange connection) {
            if (hasEnded) {
                return;
            }
            boolean isUnsent = !connection.isOpen();
            if (open.size() > 1 || call.lane() == Lane.LOCK_WAIT || (isUnsent && call.lane() == Lane.RENEWALS)) {
                open.remove(connection);
                connection.close();
            }
            moveOn(server);
        }

        private void moveOn(int server) {
            cancelStep.run();
            servers.get(server).hasFailed = true;
            tried.set(server);
            failed(server);
            next();
        }

        private void received(int server, Reply reply, boolean isCurrent, long tookNanos) {
            if (reply.status() == 0 || reply.body().contains("too_many_connections")) {
                if (isCurrent) {
                    moveOn(server);
                }
                return;
            }
            servers.get(server).hasFailed = false;
            if (call.lane() == Lane.RENEWALS) {
                pacer.responded(servers.get(server).endpoint, tookNanos);
            }
            if (reply.status() != 307 && reply.status() != 429 && reply.status() < 500) {
                setLeader(reply.leaderUrl().isEmpty() ? server : reachable(reply.leaderUrl(), server));
                pacer.succeeded();
                end(reply);
            } else if (isCurrent) {
                cancelStep.run();
                if (reply.status() != 429) {
                    failed(server);
                }
                if (isPaced && reply.status() != 429) {
                    tried.set(server);
                    next();
                } else {
                    pause(Duration.ofSeconds(reply.status() == 429 ? 1 : 0));
                }
            }
        }

        private void pause(Duration retryAfter) {
            tried.clear();
            if (!isPaced) {
                cancelStep = arm(Duration.ofNanos(backoff.nextNanos(retryAfter)), this::next);
                return;
            }
            if (!retryAfter.isZero()) {
                call.job().slowDown(retryAfter);
            }
            Duration usable = open.isEmpty() ? call.deadline().multipliedBy(3).dividedBy(4) : call.deadline();
            Runnable cancelEnd = arm(usable.minusNanos(System.nanoTime() - startNanos), () -> end(Reply.FAILED));
            Runnable cancelRetry = call.job().retry(TimeLimit.FOREVER, this::next);
            cancelStep = () -> {
                cancelEnd.run();
                cancelRetry.run();
            };
        }

        private void end(Reply reply) {
            if (!hasEnded) {
                release();
                call.then().accept(reply);
            }
        }

        void release() {
            hasEnded = true;
            cancelStep.run();
            cancelDeadline.run();
            List<Exchange> unanswered = List.copyOf(open);
            open.clear();
            unanswered.forEach(Exchange::close);
        }
    }

    private void setLeader(int server) {
        routeChanges += server == leader ? 0 : 1;
        leader = server;
    }

    private void failed(int server) {
        routeChanges++;
        leader = server == leader ? NONE : leader;
        preferred = server == preferred ? (server + 1) % servers.size() : preferred;
    }

    /** Returns the server at this URL, or else the follower that forwards to it. */
    private int reachable(String url, int follower) {
        for (int server = 0; server < servers.size(); server++) {
            Server named = servers.get(server);
            if (url.endsWith(":" + named.endpoint.port()) && !named.hasFailed) {
                return server;
            } else if (url.endsWith(":" + named.endpoint.port()) && System.nanoTime() - named.probeAtNanos >= 0) {
                arm(Duration.ZERO, () -> poll(false));
            }
        }
        return follower;
    }

    /** Finds the leader. Concurrent callers share a search. */
    private void search(Runnable then) {
        searchWaiters.add(then);
        if (searchWaiters.size() == 1) {
            Search search = new Search();
            IntStream.range(0, servers.size()).forEach(search::query);
        }
    }

    /** Queries all servers until the leader has responded or all of them have, and meanwhile keeps polling followers. */
    private final class Search {
        private final long startNanos = System.nanoTime();
        private final BitSet responded = new BitSet();
        private boolean hasEnded;

        void query(int server) {
            if (!hasEnded) {
                get(Lane.MAIN, server, "/v1/status", reply -> received(server, reply));
            }
        }

        private void received(int server, Reply reply) {
            responded.set(server);
            servers.get(server).hasFailed = reply.status() != 200;
            boolean leads = reply.body().contains("\"role\":\"leader\"");
            if (!hasEnded && (leads || responded.cardinality() == servers.size())) {
                hasEnded = true;
                setLeader(leads ? server : leader);
                List<Runnable> waiters = List.copyOf(searchWaiters);
                searchWaiters.clear();
                waiters.forEach(Runnable::run);
            } else if (!hasEnded && reply.status() == 200) {
                long nanos = Math.max(SILENCE.toNanos() / 4, (System.nanoTime() - startNanos) / 8);
                arm(Duration.ofNanos(nanos), () -> query(server));
            }
        }
    }

    private void get(Lane lane, int server, String path, Consumer<Reply> then) {
        Exchange connection = pools.take(lane, server);
        Runnable disarm = arm(STATUS_MAX, connection::close);
        connection.send(pools.request("GET " + path, ""), reply -> {
            disarm.run();
            then.accept(reply);
        });
    }

    /** Polls the status every 5 s, or every 20 s during a backoff. */
    void keepPolling(BooleanSupplier isWaitingForLock) {
        long leftNanos = polledAtNanos + POLL_NANOS * (pacer.isBackingOff() ? 4 : 1) - System.nanoTime();
        if (leftNanos <= 0) {
            poll(isWaitingForLock.getAsBoolean());
        }
        arm(
                Duration.ofNanos(leftNanos <= 0 ? POLL_NANOS : Math.min(leftNanos, POLL_NANOS)),
                () -> keepPolling(isWaitingForLock));
    }

    /** Asks the servers in turn for their status until one knows a leader, and probes those that have failed. */
    private void poll(boolean isWaitingForLock) {
        if (!isPolling && System.nanoTime() - polledAtNanos >= PROBE_PAUSE_NANOS_MIN) {
            isPolling = true;
            polledAtNanos = System.nanoTime();
            pollNext(new BitSet(), isWaitingForLock);
        }
    }

    private void pollNext(BitSet tried, boolean isWaitingForLock) {
        int server = leader == NONE || tried.get(leader) ? choose(tried) : leader;
        if (server == NONE) {
            isPolling = false;
            return;
        }
        tried.set(server);
        get(isWaitingForLock && server == leader ? Lane.RENEWALS : Lane.MAIN, server, "/v1/status", reply -> {
            if (reply.status() == 200) {
                IntStream.range(0, servers.size()).forEach(this::probe);
            }
            isPolling = reply.status() != 200 || reply.body().contains("\"leader\":null");
            if (isPolling) {
                pollNext(tried, isWaitingForLock);
            }
        });
    }

    private void probe(int number) {
        Server server = servers.get(number);
        long now = System.nanoTime();
        if (server.hasFailed && now - server.probeAtNanos >= 0) {
            server.probeAtNanos = now + server.probePauseNanos;
            server.probePauseNanos = Math.min(2 * server.probePauseNanos, TimeUnit.MINUTES.toNanos(1));
            get(Lane.MAIN, number, "/version", reply -> {
                if (reply.status() == 200) {
                    server.hasFailed = false;
                    server.probeAtNanos = now;
                    server.probePauseNanos = PROBE_PAUSE_NANOS_MIN;
                    pacer.responded(server.endpoint, System.nanoTime() - now);
                }
            });
        }
    }
}
