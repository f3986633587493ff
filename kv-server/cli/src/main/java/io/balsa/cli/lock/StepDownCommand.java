package io.balsa.cli.lock;

import io.balsa.cli.lease.LeaseCommand;
import io.balsa.cli.partition.DrainCommand;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.DistributedLock;
import io.balsa.client.Holder;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa step-down}. */
@Command(
        name = "step-down",
        mixinStandardHelpOptions = true,
        description = {
            "Ask the leader of an application's election to give way, and print its successor.",
            "The successor starts only after the leader has released the lock, or its lease has expired."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa step-down scheduler",
            "",
            "Exit codes: 1 the lock is free, 3 the holder has changed, 4 refused, for example because no other candidate waits, 5 the request may be in force, but no successor was seen."
        })
public final class StepDownCommand extends ClientCommand {
    /** Allows for time without a Raft leader, in which leases do not age. */
    private static final Duration WAIT_MARGIN = Duration.ofSeconds(30);

    @Parameters(paramLabel = "NAME", description = "Name of the election or lock.")
    private String name = "";

    @Option(
            names = "--fence",
            paramLabel = "TOKEN",
            description =
                    "Ask only the holder with this fencing token, which makes the command safe to repeat. Default: the current holder")
    private @Nullable Long fence;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Maximum time to wait for the successor. Default: the holder's TTL plus 30s")
    private @Nullable Duration wait;

    @Override
    protected int call(BalsaClient client) throws IOException {
        DistributedLock lock = client.lock(name);
        Holder holder =
                lock.holder(CallOption.consistency(Consistency.LINEARIZABLE)).orElse(null);
        if (holder == null) {
            report("the lock " + name + " is not held");
            return ExitCodes.NOT_FOUND;
        }
        long asked = fence == null ? holder.fence() : fence;
        if (asked == holder.fence()) {
            report("asking " + describe(holder) + " to step down, which takes up to "
                    + LeaseCommand.seconds(holder.ttl()));
        }
        try {
            return printSuccessor(
                    asked,
                    lock.requestStepDown(asked, wait == null ? holder.ttl().plus(WAIT_MARGIN) : wait)
                            .orElse(null));
        } catch (UnknownOutcomeException unknown) {
            report("to retry without affecting a successor, add --fence " + asked);
            throw unknown;
        } catch (NotAppliedException refused) {
            if (refused.code().equals("no_waiter")) {
                DrainCommand.toMove(holder, line())
                        .ifPresent(drain ->
                                report("only the assigned worker waits for a partition. To move it, drain its worker: "
                                        + drain));
            }
            throw refused;
        }
    }

    private int printSuccessor(long asked, @Nullable Holder successor) throws IOException {
        print(
                successor == null
                        ? "the lock is free, because all other candidates have left"
                        : ExitCodes.oneLine("the new leader is " + describe(successor)),
                json -> {
                    json.writeStringProperty("name", name);
                    json.writeNumberProperty("fence", asked);
                    if (successor != null) {
                        json.writeObjectPropertyStart("successor");
                        json.writeNumberProperty("fence", successor.fence());
                        json.writeStringProperty("value", successor.value());
                        json.writeEndObject();
                    }
                });
        return successor == null ? ExitCodes.NOT_FOUND : ExitCodes.OK;
    }

    private static String describe(Holder holder) {
        return (holder.value().isEmpty() ? "the holder" : holder.value()) + " (fencing token " + holder.fence() + ")";
    }
}
