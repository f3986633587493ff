package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.benchmarks.fleet.Pools.Lane;
import io.balsa.client.internal.support.Backoff;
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
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Chooses servers, retries and searches for the leader as the Java client does, as far as that affects the servers' load.
 * Confined to its event loop.
 */
final class Router {
    /** A server's silence for this long starts a leader search. */
    static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long STATUS_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long SEARCH_PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final String STATUS = request("GET /v1/status", "");
    private static final int NONE = -1;

    /**
     * A request for the leader.
     *
     * @param attemptNanos the timeout of an attempt, after which the next server is tried
     * @param silenceNanos how long the server may be silent before a leader search starts
     * @param isWanted whether to keep trying
     */
    record Call(
            Lane lane,
            String request,
            long attemptNanos,
            LongSupplier silenceNanos,
            BooleanSupplier isWanted,
            Consumer<Reply> then) {}

    final EventLoop loop;
    final Pools pools;
    private final List<InetSocketAddress> servers;
    private final boolean[] hasFailed;
    private final long[] respondedAtNanos;
    private final List<Runnable> searchWaiters = new ArrayList<>();
    /** When a search last confirmed a slow leader, and how long it took. */
    private long confirmedAtNanos = System.nanoTime();

    private long slowSearchNanos;
    private boolean isPolling;
    private int preferred;
    private int leader = NONE;

    Router(int instance, EventLoop loop, List<InetSocketAddress> servers) {
        this.loop = loop;
        this.servers = servers;
        this.pools = new Pools(instance, loop, servers);
        this.hasFailed = new boolean[servers.size()];
        this.respondedAtNanos = new long[servers.size()];
        this.preferred = ThreadLocalRandom.current().nextInt(servers.size());
    }

    static String request(String line, String body, String... headers) {
        return line + " HTTP/1.1\r\nHost: balsa\r\nRaft-Forward: true\r\n" + String.join("", headers)
                + (line.startsWith("GET") ? "" : "Content-Length: " + body.length() + "\r\n") + "\r\n" + body;
    }

    /** Returns the server for a watch, after this many others have failed. */
    int forWatch(int failures) {
        return (preferred + failures) % servers.size();
    }

    Future<?> after(long nanos, Runnable task) {
        return loop.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    void call(Call call) {
        new Attempts(call).next();
    }

    /** The attempts of one call. One that is overdue stays open, and can still end the call. */
    private final class Attempts {
        private final Call call;
        private final Backoff backoff = new Backoff();
        private int failures;
        private boolean hasEnded;

        Attempts(Call call) {
            this.call = call;
        }

        void next() {
            if (leader == NONE && call.lane() == Lane.MAIN) {
                search(this::send);
            } else {
                send();
            }
        }

        private void send() {
            if (hasEnded || !call.isWanted().getAsBoolean()) {
                return;
            }
            int server = leader == NONE ? preferred : leader;
            SilenceCheck check = new SilenceCheck(server, call);
            Future<?> overdue = after(call.attemptNanos(), () -> {
                check.cancel();
                failed(server, Reply.FAILED);
            });
            pools.send(call.lane(), server, call.request(), call.attemptNanos() + OVERDUE_NANOS, reply -> {
                check.cancel();
                record(server, reply);
                boolean isCurrent = overdue.cancel(false);
                if (reply.status() == 0 || reply.status() == 307 || reply.status() == 429 || reply.status() >= 500) {
                    if (isCurrent) {
                        failed(server, reply);
                    }
                } else if (!hasEnded) {
                    hasEnded = true;
                    hasFailed[server] = false;
                    leader = reply.leaderUrl().isEmpty() ? server : reachable(reply.leaderUrl(), server);
                    call.then().accept(reply);
                }
            });
        }

        private void failed(int server, Reply reply) {
            if (hasEnded) {
                return;
            }
            hasFailed[server] = reply.status() == 0 || reply.body().contains("too_many_connections");
            if (reply.status() != 429) {
                leader = server == leader ? NONE : leader;
                preferred = server == preferred ? (server + 1) % servers.size() : preferred;
            }
            boolean pauses = !hasFailed[server] || ++failures % servers.size() == 0;
            Duration retryAfter = Duration.ofSeconds(reply.status() == 429 ? 1 : 0);
            var unused = after(pauses ? backoff.nextNanos(retryAfter) : 0, this::next);
        }
    }

    private void record(int server, Reply reply) {
        if (reply.status() != 0) {
            respondedAtNanos[server] = System.nanoTime();
        }
    }

    /** Returns the server at this URL, or else the follower that forwards to it. */
    private int reachable(String url, int follower) {
        for (int server = 0; server < servers.size(); server++) {
            if (url.endsWith(":" + servers.get(server).getPort()) && !hasFailed[server]) {
                return server;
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
                status(server, reply -> received(server, reply));
            }
        }

        private void received(int server, Reply reply) {
            responded.set(server);
            boolean leads = reply.body().contains("\"role\":\"leader\"");
            if (!hasEnded && (leads || responded.cardinality() == servers.size())) {
                hasEnded = true;
                leader = leads ? server : leader;
                List<Runnable> waiters = List.copyOf(searchWaiters);
                searchWaiters.clear();
                waiters.forEach(Runnable::run);
            } else if (!hasEnded && reply.status() == 200) {
                var unused =
                        after(Math.max(SILENCE_NANOS / 4, (System.nanoTime() - startNanos) / 8), () -> query(server));
            }
        }
    }

    private void status(int server, Consumer<Reply> then) {
        pools.send(Lane.MAIN, server, STATUS, STATUS_NANOS_MAX, reply -> {
            record(server, reply);
            hasFailed[server] = reply.status() != 200;
            then.accept(reply);
        });
    }

    /** Sends the periodic status request, and probes the servers that have failed. */
    void poll(boolean isWaitingForLock) {
        if (isPolling) {
            return;
        }
        isPolling = true;
        int polled = leader == NONE ? preferred : leader;
        for (int i = servers.size() - 1; i >= 0; i--) {
            int server = (preferred + i) % servers.size();
            if (hasFailed[server]) {
                status(server, reply -> {});
            } else if (isWaitingForLock && server != leader) {
                polled = server;
            }
        }
        status(polled, reply -> isPolling = false);
    }

    /** Searches for the leader whenever the server of an attempt has been silent for too long. */
    private final class SilenceCheck {
        private final int server;
        private final Call call;
        private final long startNanos = System.nanoTime();
        private Future<?> timer;
        private boolean isCancelled;

        SilenceCheck(int server, Call call) {
            this.server = server;
            this.call = call;
            this.timer = after(call.silenceNanos().getAsLong(), this::check);
        }

        private void check() {
            long now = System.nanoTime();
            long leftNanos =
                    Math.max(call.silenceNanos().getAsLong() - (now - respondedAtNanos[server]), pauseEndNanos() - now);
            if (leftNanos > 0) {
                checkIn(leftNanos);
                return;
            }
            search(() -> {
                long took = System.nanoTime() - now;
                if (leader == server) {
                    confirmedAtNanos = now + took;
                    slowSearchNanos = took < SILENCE_NANOS ? 0 : took;
                }
                checkIn(SILENCE_NANOS);
            });
        }

        private long pauseEndNanos() {
            long end = confirmedAtNanos + Math.min(8 * slowSearchNanos, SEARCH_PAUSE_NANOS_MAX);
            boolean isNewWrite = call.lane() == Lane.MAIN && startNanos >= confirmedAtNanos;
            return isNewWrite ? Math.min(end, startNanos + 2 * slowSearchNanos) : end;
        }

        private void checkIn(long nanos) {
            if (!isCancelled) {
                timer = after(Math.max(nanos, SILENCE_NANOS / 4), this::check);
            }
        }

        void cancel() {
            isCancelled = true;
            timer.cancel(false);
        }
    }
}
