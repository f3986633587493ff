package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.benchmarks.fleet.Pools.Lane;
import io.balsa.client.internal.support.Backoff;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends the requests of {@link JavaInstance} at the same times, but without its threads. Confined to its event loop. */
final class BalsaInstance extends Instance {
    private static final long RENEWAL_NANOS = TTL.toNanos() / 4;
    private static final long TRUSTED_NANOS = TTL.toNanos() / 3 * 2;
    private static final long RENEWAL_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_250);
    private static final long WRITE_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);
    private static final long WAIT_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(25);
    private static final long POLL_SECONDS = 5;
    private static final long WATCH_PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final String TTL_JSON = "{\"ttl\":\"" + TTL.toSeconds() + "s\"}";
    private static final Pattern LEASE_ID = Pattern.compile("\"(?:lease|fence)\":(\\d+)");
    private static final String WATCH = Router.request(
            "GET /v1/watch?prefix=" + CONFIG + "&initial",
            "",
            "Accept: application/x-ndjson\r\n",
            "Watch-Heartbeat: true\r\n");

    private final Router router;
    private boolean isWaiting;
    /** The lease of the latest renewal, while that is in flight. */
    private @Nullable Lease renewing;

    BalsaInstance(int number, int elections, Router router) {
        super(number, elections);
        this.router = router;
    }

    @Override
    void start() {
        watch(0, new Backoff(WATCH_PAUSE_NANOS_MAX));
        campaign();
        register();
        var unused = router.loop.scheduleAtFixedRate(() -> router.poll(isWaiting), 1, POLL_SECONDS, TimeUnit.SECONDS);
    }

    private void watch(int failures, Backoff backoff) {
        HttpConnection connection = router.pools.connect(router.forWatch(failures));
        connection.send(WATCH, true, reply -> {
            if (!reply.isLast()) {
                watches |= reply.body().contains("\"progress\"");
                onWatchData(reply.body());
                return;
            }
            connection.close();
            Backoff next = watches ? new Backoff(WATCH_PAUSE_NANOS_MAX) : backoff;
            watches = false;
            var unused = router.after(
                    router.forWatch(failures + 1) == router.forWatch(0) ? next.nextNanos(Duration.ZERO) : 0,
                    () -> watch(failures + 1, next));
        });
    }

    private void write(String line, String body, Consumer<Reply> then) {
        write(line, body, () -> true, then);
    }

    private void write(String line, String body, BooleanSupplier isWanted, Consumer<Reply> then) {
        String request = Router.request(
                line, body, "Content-Type: application/json\r\n", "Idempotency-Key: " + UUID.randomUUID() + "\r\n");
        router.call(
                new Router.Call(Lane.MAIN, request, WRITE_ATTEMPT_NANOS, () -> Router.SILENCE_NANOS, isWanted, then));
    }

    private void register() {
        long requestedAt = System.nanoTime();
        write("POST /v1/leases", TTL_JSON, granted -> {
            Lease lease = new Lease(granted, requestedAt, () -> {
                if (registeredAtNanos != NEVER) {
                    lostLeases.incrementAndGet();
                }
                registeredAtNanos = NEVER;
                register();
            });
            write("PUT /v1/kv/" + REGISTRY + number + "?lease=" + lease.id, "address", () -> lease.isAlive, written -> {
                if (written.status() < 300) {
                    lease.report(at -> registeredAtNanos = at);
                } else {
                    lease.lose();
                }
            });
        });
    }

    private void campaign() {
        long requestedAt = System.nanoTime();
        write("POST /v1/locks/" + election + "?queue", TTL_JSON, queued -> {
            Lease entry = new Lease(queued, requestedAt, () -> {
                isWaiting = false;
                loseCandidacy();
                campaign();
            });
            entry.report(at -> campaigningAtNanos = at);
            leads = queued.status() == 201;
            isWaiting = !leads;
            await(entry, () -> Math.max(Router.SILENCE_NANOS, (System.nanoTime() - requestedAt) / 2));
        });
    }

    private void await(Lease entry, LongSupplier silenceNanos) {
        String request = Router.request("GET /v1/locks/" + election + "?place=" + entry.id + "&wait=20s", "");
        router.call(new Router.Call(
                Lane.LOCK_WAIT, request, WAIT_ATTEMPT_NANOS, silenceNanos, () -> isWaiting && entry.isAlive, reply -> {
                    if (reply.status() == 409) {
                        await(entry, silenceNanos);
                    } else if (reply.status() == 200 && entry.isAlive) {
                        leads = true;
                        isWaiting = false;
                    } else {
                        entry.lose();
                    }
                }));
    }

    /** A lease that is renewed after a quarter of its TTL, and considered lost after two thirds. */
    private final class Lease {
        private final String id;
        private final Runnable onLoss;
        private LongConsumer onRenewal = at -> {};
        private long renewedAtNanos;
        private boolean isAlive = true;

        Lease(Reply granted, long requestedAtNanos, Runnable onLoss) {
            Matcher found = LEASE_ID.matcher(granted.body());
            this.id = granted.status() < 300 && found.find() ? found.group(1) : "0";
            this.onLoss = onLoss;
            renewed(requestedAtNanos, 0);
        }

        void report(LongConsumer listener) {
            if (isAlive) {
                onRenewal = listener;
                listener.accept(renewedAtNanos);
            }
        }

        private void renewed(long sentAtNanos, long earlyNanos) {
            renewedAtNanos = sentAtNanos;
            onRenewal.accept(sentAtNanos);
            var unused = router.after(sentAtNanos + RENEWAL_NANOS - earlyNanos - System.nanoTime(), this::renew);
        }

        private void renew() {
            long sentAt = System.nanoTime();
            long earlyNanos = renewing == null ? 0 : RENEWAL_NANOS / 8;
            renewing = isAlive ? this : renewing;
            Future<?> expiry = router.after(renewedAtNanos + TRUSTED_NANOS - sentAt, this::lose);
            String request = Router.request("POST /v1/leases/" + id + "/keepalive", "");
            router.call(new Router.Call(
                    Lane.RENEWALS,
                    request,
                    RENEWAL_ATTEMPT_NANOS,
                    () -> RENEWAL_ATTEMPT_NANOS / 2,
                    () -> isAlive,
                    reply -> {
                        expiry.cancel(false);
                        endRenewal();
                        if (reply.status() == 200 && isAlive) {
                            renewed(sentAt, earlyNanos);
                        } else {
                            lose();
                        }
                    }));
        }

        private void endRenewal() {
            renewing = equals(renewing) ? null : renewing;
        }

        void lose() {
            if (isAlive) {
                isAlive = false;
                endRenewal();
                write("DELETE /v1/leases/" + id, "", revoked -> {});
                onLoss.run();
            }
        }
    }
}
