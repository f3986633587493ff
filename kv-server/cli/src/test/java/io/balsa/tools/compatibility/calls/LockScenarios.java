package io.balsa.tools.compatibility.calls;

import static io.balsa.tools.compatibility.calls.Fixture.TTL;
import static io.balsa.tools.compatibility.calls.Fixture.WAIT;
import static io.balsa.tools.compatibility.calls.Fixture.eventually;
import static io.balsa.tools.compatibility.calls.Scenario.call;
import static io.balsa.tools.compatibility.calls.Scenario.prepared;

import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.Registration;
import java.time.Duration;
import java.util.List;

/** The calls on leases, locks and the recipes that use them. Closing the client releases what they leave. */
final class LockScenarios {
    private LockScenarios() {}

    static List<Scenario> leases() {
        return List.of(
                call(
                        "lease",
                        true,
                        f -> f.either(() -> f.client.lease(TTL), () -> f.client.leaseAsync(TTL))
                                .isAlive()),
                call("keep-alive", true, f -> {
                    long lease = f.liveLease();
                    return f.either(() -> f.client.keepAlive(lease), () -> f.client.keepAliveAsync(lease))
                            .isAlive();
                }),
                call("keep-alive-ended", "lease_not_found", f -> {
                    long lease = f.endedLease();
                    return f.either(() -> f.client.keepAlive(lease), () -> f.client.keepAliveAsync(lease));
                }),
                call("lease-info", TTL, f -> {
                    long lease = f.liveLease();
                    return f.either(() -> f.client.leaseInfo(lease), () -> f.client.leaseInfoAsync(lease))
                            .ttl();
                }),
                call("lease-info-ended", "lease_not_found", f -> {
                    long lease = f.endedLease();
                    return f.either(() -> f.client.leaseInfo(lease), () -> f.client.leaseInfoAsync(lease));
                }),
                call("list-leases", false, f -> {
                    f.liveLease();
                    return f.either(() -> f.client.listLeases(null), () -> f.client.listLeasesAsync(null))
                            .items()
                            .isEmpty();
                }),
                call("end-lease", 1, f -> {
                    long lease = f.liveLease();
                    f.peer.put(f.absent, "", CallOption.lease(lease));
                    return f.either(() -> f.client.endLease(lease), () -> f.client.endLeaseAsync(lease));
                }),
                call("end-lease-ended", "lease_not_found", f -> {
                    long lease = f.endedLease();
                    return f.either(() -> f.client.endLease(lease), () -> f.client.endLeaseAsync(lease));
                }),
                prepared("close-lease", true, f -> {
                    Lease lease = f.client.lease(TTL);
                    f.peer.put(f.absent, "", CallOption.lease(lease.id()));
                    return unused -> {
                        lease.close();
                        return eventually(() -> f.peer.get(f.absent).isEmpty());
                    };
                }));
    }

    static List<Scenario> locks() {
        return List.of(
                call(
                        "acquire-free",
                        true,
                        f -> f.either(
                                        () -> f.lock().acquire(WAIT),
                                        () -> f.lock().acquireAsync(WAIT))
                                .isAlive()),
                call("acquire-held", "lock_held", f -> {
                    f.heldByPeer();
                    return f.either(
                            () -> f.lock().acquire(Duration.ZERO),
                            () -> f.lock().acquireAsync(Duration.ZERO));
                }),
                call("acquire-after-release", true, f -> {
                    f.peerGivesWayToAWaiter();
                    return f.either(() -> f.lock().acquire(WAIT), () -> f.lock().acquireAsync(WAIT))
                            .isAlive();
                }),
                call("try-acquire-free", true, f -> f.lock().tryAcquire().isPresent()),
                call("try-acquire-held", false, f -> {
                    f.heldByPeer();
                    return f.lock().tryAcquire().isPresent();
                }),
                prepared("release", true, f -> {
                    Held held = f.lock().acquire(WAIT);
                    return unused -> {
                        held.close();
                        return eventually(() -> f.peersLock().holder().isEmpty());
                    };
                }),
                prepared("close-client", true, f -> {
                    f.lock().elect(f::lead);
                    f.nextEvent();
                    return unused -> {
                        f.client.close();
                        return eventually(() -> f.peersLock().holder().isEmpty());
                    };
                }));
    }

    static List<Scenario> lockQueries() {
        return List.of(
                call("holder", "peer", f -> {
                    f.heldByPeer();
                    return f.either(() -> f.lock().holder(), () -> f.lock().holderAsync())
                            .orElseThrow()
                            .value();
                }),
                call(
                        "holder-of-free-lock",
                        true,
                        f -> f.either(() -> f.lock().holder(), () -> f.lock().holderAsync())
                                .isEmpty()),
                call("lock-info", "peer", f -> {
                    f.heldByPeer();
                    return f.lock().info().orElseThrow().holder().value();
                }),
                call("lock-info-of-free-lock", true, f -> f.lock().info().isEmpty()),
                call("locks", 1, f -> {
                    f.heldByPeer();
                    return f.either(() -> f.client.locks(f.name), () -> f.client.locksAsync(f.name))
                            .size();
                }),
                call("list-locks", 1, f -> {
                    f.heldByPeer();
                    return f.either(() -> f.client.listLocks(f.name, null), () -> f.client.listLocksAsync(f.name, null))
                            .items()
                            .size();
                }),
                call("follow-holder", "peer", f -> {
                    f.heldByPeer();
                    f.lock()
                            .onChange(
                                    holder -> f.events.add(holder.orElseThrow().value()));
                    return f.nextEvent();
                }));
    }

    static List<Scenario> stepDowns() {
        return List.of(
                call("step-down", "successor", f -> {
                    f.peer.lock(f.name).elect(f::lead);
                    long fence = (Long) f.nextEvent();
                    var unused = f.peersLock().value("successor").acquireAsync(TTL);
                    eventually(f::hasWaiter);
                    return f.lock().requestStepDown(fence, WAIT).orElseThrow().value();
                }),
                call(
                        "step-down-without-waiter",
                        "no_waiter",
                        f -> f.lock().requestStepDown(f.heldByPeer().fence(), WAIT)),
                call("step-down-former-holder", "fence_lost", f -> f.lock().requestStepDown(f.formerFence(), WAIT)));
    }

    static List<Scenario> elections() {
        return List.of(
                call("elect", true, f -> {
                    LeaderElection election = f.client.elect(f.name, "client", f::lead);
                    f.nextEvent();
                    return election.isLeader();
                }),
                prepared("read-leader", "client", f -> {
                    LeaderElection election = f.lock().elect(f::lead);
                    f.nextEvent();
                    return unused -> f.either(() -> election.leader(), () -> election.leaderAsync())
                            .orElseThrow()
                            .value();
                }),
                prepared("follow-leader", "client", f -> {
                    LeaderElection election = f.lock().elect(f::lead);
                    f.nextEvent();
                    return unused -> {
                        election.onChange(holder -> holder.map(Holder::value).ifPresent(f.events::add));
                        return f.nextEvent();
                    };
                }),
                prepared("give-up-leadership", true, f -> {
                    LeaderElection election = f.lock().elect(f::lead);
                    long first = (Long) f.nextEvent();
                    return unused -> {
                        election.stepDown("done");
                        return (Long) f.nextEvent() > first;
                    };
                }),
                prepared("leave-election", true, f -> {
                    LeaderElection election = f.lock().elect(f::lead);
                    f.nextEvent();
                    return unused -> {
                        election.close();
                        return eventually(() -> f.peersLock().holder().isEmpty());
                    };
                }));
    }

    static List<Scenario> recipes() {
        return List.of(
                call(
                        "read-lock",
                        true,
                        f -> f.client
                                .readWriteLock(f.absent)
                                .ttl(TTL)
                                .acquireRead(WAIT)
                                .isAlive()),
                call(
                        "write-lock",
                        true,
                        f -> f.client
                                .readWriteLock(f.absent)
                                .ttl(TTL)
                                .acquireWrite(WAIT)
                                .isAlive()),
                call(
                        "semaphore",
                        true,
                        f -> f.client
                                .semaphore(f.absent, 1)
                                .ttl(TTL)
                                .acquire(WAIT)
                                .isAlive()),
                call("barrier", true, f -> {
                    f.client.barrier(f.absent, 1).await(WAIT);
                    return true;
                }),
                call("register", "up", f -> {
                    Registration registration = f.client.register(f.absent, "up", TTL);
                    eventually(() -> registration.isConfirmed());
                    return f.peer.get(f.absent).orElseThrow().valueText();
                }),
                prepared("close-registration", true, f -> {
                    Registration registration = f.client.register(f.absent, "up", TTL);
                    eventually(() -> registration.isConfirmed());
                    return unused -> {
                        registration.close();
                        return eventually(() -> f.peer.get(f.absent).isEmpty());
                    };
                }));
    }
}
