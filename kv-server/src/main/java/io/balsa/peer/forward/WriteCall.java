package io.balsa.peer.forward;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A forwarded write, whose command already contains the caller's credential. Its numeric {@code argument()} is
 * {@link WriteRequest#since}.
 */
final class WriteCall extends Call<WriteResult> {
    /**
     * The largest value that a key can have. This is the etcd port's limit, which is higher than that of the HTTP API.
     */
    private static final int VALUE_BYTES_MAX = 3 << 19;

    private static final int LARGE_BYTES = 16 << 10;
    private static final int TXN_RESULT_BYTES = 64;

    private final ByteBuffer command;
    private final long since;

    WriteCall(WriteRequest request, Consumer<WriteResult> reply) {
        super(WRITE, request.timeoutMillis(), reply);
        this.command = request.command();
        this.since = request.since();
    }

    @Override
    long argument() {
        return since;
    }

    @Override
    ByteBuffer body() {
        return command;
    }

    @Override
    Cost cost() {
        Command decoded;
        try {
            decoded = CommandCodec.decode(command).unwrapped();
        } catch (MalformedCommandException malformed) {
            return new Cost(Traffic.LARGE, SMALL_RESULT_BYTES);
        }
        if (decoded.isRenewal()) {
            // The result has a number for each one in the command.
            return new Cost(Traffic.URGENT, Math.max(SMALL_RESULT_BYTES, 2 * command.remaining()));
        }
        int resultBytes = SMALL_RESULT_BYTES + returnedBytesMax(decoded);
        boolean isLarge = Math.max(command.remaining(), resultBytes) > LARGE_BYTES || decoded.isBulk();
        return new Cost(isLarge ? Traffic.LARGE : Traffic.SMALL, resultBytes);
    }

    private static int returnedBytesMax(Command command) {
        return switch (command) {
            case Command.Put put -> put.returnPrevious() ? VALUE_BYTES_MAX : 0;
            case Command.Delete delete -> delete.returnPrevious() ? VALUE_BYTES_MAX : 0;
            case Command.Txn txn -> Math.max(returnedBytesMax(txn.then()), returnedBytesMax(txn.otherwise()));
            case Command.DeleteRange _,
                    Command.Idempotent _,
                    Command.Sequenced _,
                    Command.Append _,
                    Command.Fenced _,
                    Command.WithLease _,
                    Command.Authenticated _,
                    LeaseCommand _,
                    AccessCommand _,
                    HistoryCommand _ -> 0;
        };
    }

    private static int returnedBytesMax(List<TxnOperation> branch) {
        long valueBytes = 0;
        int results = 0;
        for (TxnOperation operation : branch) {
            if (operation.returnsValues()) {
                valueBytes += operation.hasOneKey() ? VALUE_BYTES_MAX : Command.Txn.RESULT_BYTES_MAX;
            }
            results += operation instanceof TxnOperation.Nested ? Command.Txn.TOTAL_ENTRIES_MAX : 1;
        }
        return Math.min(results, Command.Txn.TOTAL_ENTRIES_MAX) * TXN_RESULT_BYTES
                + (int) Math.min(valueBytes, Command.Txn.RESULT_BYTES_MAX);
    }

    @Override
    void runOn(Node node, long timeoutMillis, Consumer<WriteResult> then) {
        node.write(new WriteRequest(command, since, timeoutMillis), then);
    }

    @Override
    WriteResult decode(byte[] result) {
        return WriteResultCodec.decode(result);
    }

    @Override
    @Nullable
    Refusal refusal(WriteResult result) {
        return result instanceof WriteResult.NotApplied refused ? refused.reason() : null;
    }

    /** A second renewal only extends the leases again. */
    @Override
    boolean isRepeatable() {
        return CommandCodec.isRenewal(command);
    }

    @Override
    boolean isInterrupted(WriteResult result) {
        return result instanceof WriteResult.Unknown unknown
                && (unknown.reason() == Uncertainty.LEADER_CHANGED || unknown.reason() == Uncertainty.STOPPED);
    }

    @Override
    WriteResult afterUncertainAttempt(WriteResult result) {
        return result instanceof WriteResult.NotApplied refused
                ? unknown(Uncertainty.LEADER_CHANGED, refused.leader(), refused.term())
                : result;
    }

    @Override
    public WriteResult notApplied(Refusal reason, @Nullable NodeId leader, long term) {
        return new WriteResult.NotApplied(reason, leader, term);
    }

    @Override
    void received(WriteResult result, Node local) {
        if (result instanceof WriteResult.Applied applied && applied.outcome() instanceof Outcome.AccessChanged) {
            // Some routes use this server's copy of the users and tokens, so let it catch up first.
            local.read(Query.barrier(), Consistency.LINEARIZABLE, remainingMillis() / 4, read -> complete(result));
        } else {
            complete(result);
        }
    }

    @Override
    public WriteResult unknown(Uncertainty reason, @Nullable NodeId leader, long term) {
        return new WriteResult.Unknown(reason, leader, term);
    }
}
