package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.benchmarks.fleet.Pools.Lane;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends the requests of {@link JavaInstance} at the same times, but without its threads. Confined to its event loop. */
final class BalsaInstance extends Instance {
    private static final long RENEWAL_NANOS = TTL.toNanos() / 4;
    private static final long TRUSTED_NANOS = TTL.toNanos() / 3 * 2;
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Duration WAIT_DEADLINE = Duration.ofSeconds(50);
    private static final String TTL_JSON = "{\"ttl\":\"" + TTL.toSeconds() + "s\"}";
    private static final Pattern LEASE_ID = Pattern.compile("\"(?:lease|fence)\":(\\d+)");

    private final Router router;
    private boolean isWaiting;
    private int renewalsInFlight;

    BalsaInstance(int number, int elections, Router router) {
        super(number, elections);
        this.router = router;
    }

    @Override
    void start() {
        new BalsaWatch(router, "prefix=" + CONFIG, this::onWatchData, isOpen -> watches = isOpen).connect();
        new BalsaWatch(router, "key=" + REGISTRY + number, line -> {}, isOpen -> {}).connect();
        campaign();
        register();
        router.arm(Duration.ofSeconds(1), () -> router.keepPolling(() -> isWaiting));
    }

    /** Repeats a write until a server responds. */
    private void write(String line, String body, Consumer<Reply> then) {
        String request = router.pools.request(
                line, body, "Content-Type: application/json\r\n", "Idempotency-Key: " + UUID.randomUUID() + "\r\n");
        send(request, router.pacer.new Job(), then);
    }

    private void send(String request, RetryPacer.Job job, Consumer<Reply> then) {
        router.call(new Router.Call(Lane.MAIN, request, DEADLINE, job, reply -> {
            if (reply.status() == 0) {
                job.retry(TimeLimit.FOREVER, () -> send(request, job, then));
            } else {
                then.accept(reply);
            }
        }));
    }

    private void register() {
        long requestedAt = System.nanoTime();
        write("POST /v1/leases", TTL_JSON, granted -> {
            Lease lease = new Lease(granted, requestedAt, () -> {
                lostLeases.addAndGet(registeredAtNanos == NEVER ? 0 : 1);
                registeredAtNanos = NEVER;
                register();
            });
            write("PUT /v1/kv/" + REGISTRY + number + "?lease=" + lease.id, "address", written -> {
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
        write("POST /v1/locks/" + election + "?queue", TTL_JSON, queued -> new Candidacy(queued, requestedAt));
    }

    /** A queue entry, and the long poll that waits for its lock. */
    private final class Candidacy {
        private final Lease entry;
        private final RetryPacer.Job job = router.pacer.new Job();
        private Runnable cancelPoll = () -> {};
        private BooleanSupplier isPollOutdated = () -> false;

        Candidacy(Reply queued, long requestedAtNanos) {
            entry = new Lease(queued, requestedAtNanos, () -> {
                cancelPoll.run();
                job.reset();
                isWaiting = false;
                loseCandidacy();
                campaign();
            });
            entry.report(at -> {
                campaigningAtNanos = at;
                if (isWaiting && isPollOutdated.getAsBoolean()) {
                    cancelPoll.run();
                    job.reset();
                    await();
                }
            });
            if (queued.status() != 201 || !lead()) {
                await();
            }
        }

        private boolean lead() {
            entry.isHeld = entry.leftNanos() > 0;
            leads = entry.isHeld;
            isWaiting = !leads;
            return leads;
        }

        private void await() {
            isWaiting = true;
            long changes = router.routeChanges();
            long start = System.nanoTime();
            isPollOutdated = () ->
                    router.routeChanges() != changes && System.nanoTime() - start > router.pacer.newConnectionNanos();
            String request = router.pools.request("GET /v1/locks/" + election + "?place=" + entry.id + "&wait=20s", "");
            cancelPoll = router.call(new Router.Call(Lane.LOCK_WAIT, request, WAIT_DEADLINE, job, reply -> {
                if (reply.status() == 409) {
                    job.reset();
                    await();
                } else if (reply.status() == 404) {
                    entry.lose();
                } else if (reply.status() != 200 || !lead()) {
                    job.retry(TimeLimit.FOREVER, this::await);
                }
            }));
        }
    }

    /** A lease that is renewed after a quarter of its TTL. Only a holder gives it up, after two thirds. */
    private final class Lease {
        private final String id;
        private final Runnable onLoss;
        private final RetryPacer.Job job = router.pacer.new Job();
        private LongConsumer onRenewal = at -> {};
        private long renewedAtNanos;
        private boolean isHeld;
        private boolean hasEnded;

        Lease(Reply granted, long requestedAtNanos, Runnable onLoss) {
            Matcher found = LEASE_ID.matcher(granted.body());
            this.id = granted.status() < 300 && found.find() ? found.group(1) : "0";
            this.onLoss = onLoss;
            renewed(requestedAtNanos, 0);
        }

        void report(LongConsumer listener) {
            if (!hasEnded) {
                onRenewal = listener;
                listener.accept(renewedAtNanos);
            }
        }

        long leftNanos() {
            return renewedAtNanos + TRUSTED_NANOS - System.nanoTime();
        }

        private void renewed(long sentAtNanos, long earlyNanos) {
            renewedAtNanos = sentAtNanos;
            job.reset();
            onRenewal.accept(sentAtNanos);
            router.arm(Duration.ofNanos(sentAtNanos + RENEWAL_NANOS - earlyNanos - System.nanoTime()), this::renew);
        }

        private void renew() {
            if (hasEnded || (isHeld && leftNanos() <= 0)) {
                lose();
                return;
            }
            long sentAt = System.nanoTime();
            long earlyNanos = renewalsInFlight++ == 0 ? 0 : RENEWAL_NANOS / 8;
            long holderPauseNanos = Math.min(RENEWAL_NANOS / 4, Math.max(leftNanos(), DEADLINE.toNanos()) / 10);
            job.pauseAtMost(isHeld ? holderPauseNanos : RENEWAL_NANOS);
            Duration deadline = leftNanos() > 0 ? TimeLimit.min(DEADLINE, Duration.ofNanos(leftNanos())) : DEADLINE;
            String request = router.pools.request("POST /v1/leases/" + id + "/keepalive", "");
            router.call(new Router.Call(Lane.RENEWALS, request, deadline, job, reply -> {
                renewalsInFlight--;
                if (reply.status() == 0) {
                    job.retry(isHeld ? Duration.ofNanos(leftNanos()) : TimeLimit.FOREVER, this::renew);
                } else if (reply.status() == 200 && !hasEnded) {
                    renewed(sentAt, earlyNanos);
                } else {
                    lose();
                }
            }));
        }

        void lose() {
            if (!hasEnded) {
                hasEnded = true;
                job.reset();
                if (isHeld) {
                    write("DELETE /v1/leases/" + id, "", revoked -> {});
                }
                onLoss.run();
            }
        }
    }
}
