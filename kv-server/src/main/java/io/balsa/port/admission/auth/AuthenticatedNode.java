package io.balsa.port.admission.auth;

import io.balsa.kv.Access;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.DelegatingNode;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A view of the node that attaches the caller's credential to commands and queries. The state machine authorizes them
 * in log order. This class itself rejects a command only if the credential belongs to no user. It first confirms that
 * with a linearizable read, because the local list of users may be stale.
 *
 * <p>Membership changes and leadership transfers are not commands, so each port must authorize them first.
 */
public final class AuthenticatedNode extends DelegatingNode {
    /**
     * The timeout for the internal requests of a lock wait: reading the caller's queue entry before the wait, and
     * removing that entry if the caller has lost permission during the wait.
     */
    static final long INTERNAL_REQUEST_MILLIS = 5_000;

    private final Credential caller;

    public AuthenticatedNode(Node node, Credential caller) {
        super(node);
        this.caller = caller;
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        Access access = node.access();
        if (!access.isAuthEnabled() && needsCaller(request.command())) {
            writeWithCaller(request, reply);
        } else if (!access.isAuthEnabled()) {
            // Send the command without a credential. If authentication is turned on before it is applied, it is denied,
            // and is then sent again with the caller's credential.
            node.write(
                    request,
                    caller.equals(Credential.ANONYMOUS)
                            ? reply
                            : result -> {
                                if (isDenied(result)) {
                                    writeWithCaller(request, reply);
                                } else {
                                    reply.accept(result);
                                }
                            });
        } else if (access.userOf(caller) != null) {
            writeWithCaller(request, reply);
        } else {
            node.read(
                    new Query.Authenticated(caller, new Query.CheckPermission(Role.ClusterPermission.NOTHING)),
                    Consistency.LINEARIZABLE,
                    request.timeoutMillis(),
                    result -> {
                        WriteResult refusal = refusal(result);
                        if (refusal == null) {
                            writeWithCaller(request, reply);
                        } else {
                            reply.accept(refusal);
                        }
                    });
        }
    }

    private void writeWithCaller(WriteRequest request, Consumer<WriteResult> reply) {
        node.write(request.withCommand(CommandCodec.withCaller(caller, request.command())), reply);
    }

    /**
     * Returns whether the command must carry the caller's credential although authentication is off. This applies to a
     * command with an idempotency key, because those keys are stored per user. Without the credential, a retry would
     * not find a first attempt that was made while authentication was still on.
     */
    private boolean needsCaller(ByteBuffer command) {
        return !caller.equals(Credential.ANONYMOUS) && CommandCodec.idempotencyKey(command) != null;
    }

    private static boolean isDenied(WriteResult result) {
        return result instanceof WriteResult.Applied applied && applied.outcome() instanceof Outcome.Denied;
    }

    /**
     * Converts the result of the authentication check into a rejection of the write. Returns null if the caller is a
     * valid user.
     */
    private @Nullable WriteResult refusal(ReadResult result) {
        if (result instanceof ReadResult.Refused refused) {
            return new WriteResult.NotApplied(refused.reason(), refused.leader(), refused.term());
        }
        ReadResult.Served served = (ReadResult.Served) result;
        return served.result() instanceof QueryResult.Denied denied && !denied.authenticated()
                ? new WriteResult.Applied(new Outcome.Denied(denied.revision(), false), 0, served.term())
                : null;
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        node.read(new Query.Authenticated(caller, query), consistency, timeoutMillis, reply);
    }

    @Override
    public void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
        // A follower that forwards the request always checks the caller's permission, because it may lag and not know
        // yet that authentication is on.
        boolean isForwarded = node.forwards() && !node.status().isLeader();
        if (!node.access().isAuthEnabled() && !isForwarded) {
            node.awaitLock(lease, kind, timeoutMillis, reply);
            return;
        }
        read(new Query.QueueEntry(lease), Consistency.LINEARIZABLE, INTERNAL_REQUEST_MILLIS, result -> {
            if (result instanceof ReadResult.Served served && served.result() instanceof QueryResult.QueueEntry entry) {
                // WaiterRevocation removes the queue entry of a caller that loses its permission. Skip it if the entry
                // already holds the lock, because the lock may be in use.
                node.awaitLock(
                        lease, kind, timeoutMillis, entry.waits() ? new WaiterRevocation(node, caller, reply) : reply);
            } else {
                reply.accept(result);
            }
        });
    }
}
