package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;

/** Sends the requests of {@link JavaInstance} at the same times, but without its threads. Confined to its event loop. */
final class BalsaInstance extends Instance {
    private static final long RENEWAL_NANOS = TTL.toNanos() / 4;
    private static final long TRUSTED_NANOS = TTL.toNanos() / 3 * 2;
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final String TTL_JSON = "{\"ttl\":\"" + TTL.toSeconds() + "s\"}";
    private static final Pattern LEASE_ID = Pattern.compile("\"(?:lease|fence)\":(\\d+)");

    private final Router router;
    /** Limits the messages of all instances of a generator. */
    private final Semaphore lossesToLog;

    private final SharedWatch watch;
    private final List<Lease> leases = new ArrayList<>();
    private Runnable wakeRegistration = () -> {};
    private Runnable wakeCandidacy = () -> {};

    BalsaInstance(int number, int elections, Router router, Semaphore lossesToLog) {
        super(number, elections);
        this.lossesToLog = lossesToLog;
        this.router = router;
        this.watch = new SharedWatch(router, REGISTRY + number, election, () -> {
            wakeRegistration.run();
            wakeCandidacy.run();
        });
    }

    @Override
    void start() {
        new BalsaWatch(router, "prefix=" + CONFIG, this::onWatchData, isOpen -> watches = isOpen).connect();
        campaign();
        register();
    }

    /** Repeats a write until a server responds. */
    private void write(String line, String condition, String body, Consumer<Reply> then) {
        String request = router.pools.request(
                line,
                body,
                condition,
                "Content-Type: application/json\r\n",
                "Idempotency-Key: " + UUID.randomUUID() + "\r\n",
                "Idempotency-Since: " + router.pools.newestRevision() + "\r\n");
        send(request, router.pacer.new Job(), then);
    }

    private void send(String request, RetryPacer.Job job, Consumer<Reply> then) {
        router.call(new Router.Call(false, request, DEADLINE, job, reply -> {
            if (reply.status() == 0) {
                job.retry(TimeLimit.FOREVER, () -> send(request, job, then));
            } else {
                then.accept(reply);
            }
        }));
    }

    /** Requests a lease or a queue entry until the servers grant one, and passes on the time of that request too. */
    private void obtain(String line, ObjLongConsumer<Reply> then) {
        long requestedAt = System.nanoTime();
        write(line, "", TTL_JSON, reply -> {
            if (reply.status() < 300) {
                then.accept(reply, requestedAt);
            } else {
                router.arm(PAUSE, () -> obtain(line, then));
            }
        });
    }

    private void register() {
        obtain("POST /v1/leases", Registration::new);
    }

    /** A lease, and the key that is written with it whenever the watch shows it missing. */
    private final class Registration {
        private final Lease lease;
        /** A revision at which a response has shown the key to exist. */
        private long presentAtRevision = -1;

        private boolean isWriting;
        private boolean isWritten;

        Registration(Reply granted, long requestedAtNanos) {
            lease = new Lease(granted, requestedAtNanos, () -> {
                lostLeases.addAndGet(isWritten ? 1 : 0);
                registeredAtNanos = NEVER;
                router.arm(PAUSE, BalsaInstance.this::register);
            });
            wakeRegistration = this::step;
            watch.start();
            lease.report(at -> step());
        }

        private void step() {
            if (lease.hasEnded) {
                return;
            }
            boolean isMissing = watch.absentAtRevision > presentAtRevision;
            registeredAtNanos = isWritten && !isMissing ? lease.renewedAtNanos : NEVER;
            if (isMissing && !isWriting && lease.leftNanos() > 0) {
                isWriting = true;
                String line = "PUT /v1/kv/" + REGISTRY + number + "?lease=" + lease.id;
                write(line, "If-None-Match: *\r\n", "address", this::written);
            }
        }

        private void written(Reply reply) {
            isWriting = false;
            if (reply.status() < 300 || reply.status() == 412) {
                isWritten |= reply.status() < 300;
                presentAtRevision = reply.revision();

                step();
            } else {
                lease.rejected(reply);
            }
        }
    }

    private void campaign() {
        obtain("POST /v1/locks/" + election + "?queue", Candidacy::new);
    }

    /** A queue entry, which waits for its lock on the watch. */
    private final class Candidacy {
        private final Lease entry;
        private boolean isFirst;

        Candidacy(Reply queued, long requestedAtNanos) {
            isFirst = queued.status() == 201;
            entry = new Lease(queued, requestedAtNanos, () -> {
                loseCandidacy();
                campaign();
            });
            wakeCandidacy = this::lead;
            entry.report(at -> {
                campaigningAtNanos = at;
                lead();
            });
            if (!isFirst) {
                watch.start();
            }
        }

        private void lead() {
            isFirst |= watch.holder == entry.id;
            if (isFirst && !entry.hasEnded && entry.leftNanos() > 0) {
                entry.isHeld = true;
                entry.job.mayWait = false;
                leads = true;
            }
        }
    }

    /** Renews the leases that are due within half of their period. */
    private void renewAllThatAreDueSoon() {
        router.together(() -> List.copyOf(leases).forEach(Lease::renewIfDueSoon));
    }

    /** A lease that is renewed after a quarter of its TTL. Only a holder gives it up, after two thirds. */
    private final class Lease {
        private final long id;
        private final Runnable onLoss;
        private final RetryPacer.Job job = router.pacer.new Job();
        private LongConsumer onRenewal = at -> {};
        private long renewedAtNanos;
        private Runnable cancelRenewal = () -> {};
        private boolean isOnSchedule;
        private boolean isHeld;
        private boolean hasEnded;

        Lease(Reply granted, long requestedAtNanos, Runnable onLoss) {
            this.id = Long.parseLong(LEASE_ID.matcher(granted.body())
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1));
            this.onLoss = onLoss;
            leases.add(this);
            renewed(requestedAtNanos);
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

        private void renewed(long sentAtNanos) {
            renewedAtNanos = sentAtNanos;
            job.reset();
            onRenewal.accept(sentAtNanos);
            isOnSchedule = true;
            cancelRenewal = router.arm(
                    Duration.ofNanos(sentAtNanos + RENEWAL_NANOS - System.nanoTime()),
                    BalsaInstance.this::renewAllThatAreDueSoon);
        }

        private void renewIfDueSoon() {
            if (isOnSchedule && System.nanoTime() - renewedAtNanos >= RENEWAL_NANOS / 2) {
                isOnSchedule = false;
                cancelRenewal.run();
                renew();
            }
        }

        private void renew() {
            if (hasEnded || (isHeld && leftNanos() <= 0)) {
                lose();
                return;
            }
            long sentAt = System.nanoTime();
            long holderPauseNanos = Math.min(RENEWAL_NANOS / 4, Math.max(leftNanos(), DEADLINE.toNanos()) / 10);
            job.pauseAtMost(isHeld ? holderPauseNanos : RENEWAL_NANOS);
            job.mayWait = !isHeld;
            Duration deadline = Duration.ofNanos(isHeld ? leftNanos() : TRUSTED_NANOS);
            String request = router.pools.request(
                    "POST /v1/leases/" + id + "/keepalive?timeout=" + Math.max(1, deadline.toMillis()) + "ms", "");
            router.call(new Router.Call(true, request, deadline, job, reply -> {
                if (reply.status() == 0) {
                    job.retry(isHeld ? Duration.ofNanos(leftNanos()) : TimeLimit.FOREVER, this::renew);
                } else if (reply.status() == 200 && !hasEnded && !(isHeld && leftNanos() <= 0)) {
                    renewed(sentAt);
                } else {
                    rejected(reply);
                }
            }));
        }

        /** Loses the lease, and logs the cause. A loss before the TTL has passed is a fault of the servers. */
        void rejected(Reply reply) {
            Duration unconfirmed = Duration.ofNanos(System.nanoTime() - renewedAtNanos);
            if (!hasEnded && lossesToLog.tryAcquire()) {
                System.err.println("instance " + number + " has lost lease " + id + ", " + unconfirmed.toMillis()
                        + " ms after its last renewal: " + reply.body().strip());
            }
            lose();
        }

        private void lose() {
            if (!hasEnded) {
                hasEnded = true;
                leases.remove(this);
                cancelRenewal.run();
                job.reset();
                if (isHeld) {
                    write("DELETE /v1/leases/" + id, "", "", revoked -> {});
                }
                onLoss.run();
            }
        }
    }
}
