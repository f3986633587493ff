package io.balsa.cli.verify;

import io.balsa.cli.support.Interruption;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.ClusterStatus;
import io.balsa.client.ServerStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults during a run, one at a time. It alternates between transferring leadership and calling the hook for
 * the next server, and waits for all servers to recover after each hook call. Not thread-safe.
 */
final class FaultInjector {
    private static final CallOption PER_SERVER = CallOption.deadline(Duration.ofSeconds(1));
    private static final CallOption TRANSFER = CallOption.deadline(Duration.ofSeconds(10));
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);

    private final BalsaClient client;
    private final List<ClusterStatus.Member> members;
    private final @Nullable Hook hook;
    private final List<String> actions;
    private final Map<String, Integer> done = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();
    private int transfers;
    private int calls;

    /** Creates an injector that passes each of the {@code actions} to the hook in turn. */
    FaultInjector(BalsaClient client, List<ClusterStatus.Member> members, @Nullable Hook hook, List<String> actions) {
        this.client = client;
        this.members = members;
        this.hook = hook;
        this.actions = actions;
    }

    /** Injects faults until {@code endNanos} or an interruption. */
    void run(Duration pause, long endNanos, Interruption interruption) throws InterruptedException {
        boolean wantsTransfer = true;
        while (endNanos - System.nanoTime() > pause.toNanos() && !interruption.await(pause)) {
            if (hook != null && (!wantsTransfer || members.size() == 1)) {
                call(hook);
                awaitAll(interruption);
            } else if (members.size() > 1) {
                transfer();
            }
            wantsTransfer = !wantsTransfer;
        }
    }

    private void transfer() {
        try {
            var _ = client.transferLeadership(null, TRANSFER);
            transfers++;
        } catch (BalsaException rejected) {
            warnings.add("the leadership transfer failed: " + rejected.getMessage());
        }
    }

    private void call(Hook called) throws InterruptedException {
        String server = members.get(calls % members.size()).id();
        String action = actions.get(calls / members.size() % actions.size());
        calls++;
        try {
            called.run(server, action);
            done.merge(action, 1, Integer::sum);
        } catch (IOException failed) {
            warnings.add("the hook failed for " + server + " " + action + ": " + failed.getMessage());
        }
    }

    private void awaitAll(Interruption interruption) throws InterruptedException {
        long end = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        for (ClusterStatus.Member member : members) {
            while (!isAvailable(member)) {
                if (System.nanoTime() - end > 0) {
                    warnings.add(member.id() + " did not recover within " + RECOVERY_TIMEOUT.toSeconds() + " s");
                    return;
                }
                if (interruption.await(POLL)) {
                    return;
                }
            }
        }
    }

    /** Returns the advertised URLs that respond. Behind a load balancer there may be none. */
    List<String> reachableUrls() {
        return members.stream()
                .filter(this::isAvailable)
                .map(ClusterStatus.Member::httpUrl)
                .filter(Objects::nonNull)
                .toList();
    }

    private boolean isAvailable(ClusterStatus.Member member) {
        if (member.httpUrl() == null) {
            return true; // It cannot be checked without a URL.
        }
        try {
            ServerStatus status = client.status(member.httpUrl(), PER_SERVER);
            return status.leader() != null;
        } catch (BalsaException unresponsive) {
            return false;
        }
    }

    int transfers() {
        return transfers;
    }

    /** Returns the number of successful hook calls for each action. */
    Map<String, Integer> done() {
        return done;
    }

    /** Returns warnings about failed transfers, failed hook calls and servers that did not recover. */
    List<String> warnings() {
        return warnings;
    }

    /** Returns whether a planned kind of fault was never injected. */
    boolean hasMissingFaults() {
        return (members.size() > 1 && transfers == 0) || (hook != null && done.isEmpty());
    }
}
