package io.balsa.cli.partition;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.CommandText;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.Holder;
import io.balsa.client.Txn;
import io.balsa.client.internal.partition.Group;
import io.balsa.client.internal.partition.GroupKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa drain}. */
@Command(
        name = "drain",
        mixinStandardHelpOptions = true,
        description = {
            "Move a worker's partitions to the others of its group, and wait until it holds none.",
            "The worker keeps running. Its name stays drained, even after a restart, until 'balsa undrain'."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa drain orders worker-a",
            "",
            "Exit codes: 1 no such worker, 3 the drain was ended meanwhile or the fencing token is not current, 4 refused, for example for the last active worker, 5 the drain may be in force, but the handover was not seen to finish."
        })
public final class DrainCommand extends ClientCommand {
    private static final CallOption CURRENT = CallOption.consistency(Consistency.LINEARIZABLE);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the group.")
    private String groupName = "";

    @Parameters(index = "1", paramLabel = "WORKER", description = "Name of the worker.")
    private String name = "";

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    @Option(names = "--force", description = "Drain even the last active worker, which leaves all partitions unowned.")
    private boolean force;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Maximum time to wait for the worker to release its partitions. With 0s, the command succeeds without waiting. Default: 1m")
    private Duration wait = Duration.ofMinutes(1);

    /** Returns the command that moves this lock if it is a partition's, for the same cluster as the running command. */
    public static Optional<CommandText> toMove(Holder holder, CommandLine running) {
        return Groups.ofLock(holder.name())
                .map(keys -> CommandText.of(running).other("drain", keys.group(), holder.value()));
    }

    @Override
    protected int call(BalsaClient client) throws IOException, InterruptedException {
        GroupKeys keys = new GroupKeys(groupName);
        int code = drain(client, keys);
        if (code != ExitCodes.OK) {
            return code;
        }
        GroupStatus.Worker worker;
        try {
            worker = awaitRelease(client, keys);
        } catch (BalsaException failure) {
            report(name + " is drained, but its partitions cannot be read: " + failure.getMessage());
            return ExitCodes.UNKNOWN;
        }
        if (!worker.isDrained()) {
            report("another client has ended the drain of " + name);
            return ExitCodes.CONDITION_FAILED;
        }
        if (!wait.isZero() && !hasReleased(worker)) {
            report(name + " is drained, but has not finished its handover in time. Held partitions: "
                    + GroupOutput.ranges(worker.held()) + ". Repeat the command to keep waiting");
            return ExitCodes.UNKNOWN;
        }
        print(
                ExitCodes.oneLine(name + " is drained" + (hasReleased(worker) ? ", and holds no partitions" : "")),
                json -> GroupOutput.describe(json, worker));
        return ExitCodes.OK;
    }

    private int drain(BalsaClient client, GroupKeys keys) {
        CallOption[] fenced = fence.options().toArray(CallOption[]::new);
        while (true) {
            Group group = Groups.read(client, keys, CURRENT);
            if (group.drained().contains(name)) {
                return ExitCodes.OK;
            }
            Group.Member member = group.members().get(name);
            if (member == null) {
                report("no such worker in the group " + groupName + ": " + name);
                return ExitCodes.NOT_FOUND;
            }
            Txn guard = Txn.when();
            if (!force && group.state(member) == Group.State.ACTIVE) {
                String other = otherActiveWorker(group).orElse(null);
                if (other == null) {
                    report(name + " is the last active worker, so all partitions would be unowned."
                            + " Start another worker first, or add --force");
                    return ExitCodes.NOT_APPLIED;
                }
                // Two concurrent commands must not drain the last two workers.
                guard = Txn.when(Txn.present(keys.member(other)), Txn.absent(keys.drained(other)));
            }
            if (client.commit(guard.then(Txn.put(keys.drained(name), "")), fenced)
                    .succeeded()) {
                return ExitCodes.OK;
            }
        }
    }

    private Optional<String> otherActiveWorker(Group group) {
        return group.members().values().stream()
                .filter(other -> !other.name().equals(name) && group.state(other) == Group.State.ACTIVE)
                .map(Group.Member::name)
                .findFirst();
    }

    /** Polls, because a watch would need another permission. Returns the worker as it was last seen. */
    private GroupStatus.Worker awaitRelease(BalsaClient client, GroupKeys keys) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            GroupStatus.Worker worker = GroupStatus.read(client, keys, Groups.read(client, keys, CURRENT), CURRENT)
                    .worker(name);
            if (hasReleased(worker)
                    || !worker.isDrained()
                    || Duration.ofNanos(System.nanoTime() - start).compareTo(wait) >= 0) {
                return worker;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** A registered worker still acquires partitions as long as the assignment lists it. */
    private static boolean hasReleased(GroupStatus.Worker worker) {
        return worker.held().isEmpty()
                && (worker.assigned().isEmpty() || worker.state().equals(GroupStatus.ABSENT));
    }
}
