package io.balsa.port.admission.auth;

import io.balsa.kv.Access;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes a lock waiter again when its wait ends. A waiter that has lost its token or permission is denied, and the server removes
 * its queue entry, which the waiter can no longer do. Runs on any thread, even if the client has disconnected.
 */
final class WaiterRevocation implements Consumer<ReadResult> {
    private final Node node;
    private final Credential caller;
    /** The user at the start of the wait. A deleted token no longer identifies its user. */
    private final @Nullable String user;

    private final Consumer<ReadResult> reply;

    WaiterRevocation(Node node, Credential caller, Consumer<ReadResult> reply) {
        this.node = node;
        this.caller = caller;
        this.user = node.access().userOf(caller);
        this.reply = reply;
    }

    @Override
    public void accept(ReadResult result) {
        Access access = node.access();
        Credential valid = access.hasExpired(caller, System::currentTimeMillis) ? Credential.ANONYMOUS : caller;
        if (result instanceof ReadResult.Served served
                && served.result() instanceof QueryResult.QueueEntry entry
                && entry.holder() != null
                && !mayWait(access, valid, entry.holder().name())) {
            QueryResult denied = new QueryResult.Denied(entry.revision(), access.userOf(valid) != null);
            ReadResult denial = new ReadResult.Served(denied, served.consistency(), served.leader(), served.term());
            if (!entry.waits() && hasAnotherToken(access, entry.holder().name())) {
                // The lock is already granted, and the user may be using it through another valid token. Deny this
                // request, but do not release the lock.
                reply.accept(denial);
                return;
            }
            // Reply only after the entry is removed, so that a retry with another token does not race with the removal.
            remove(entry.lease(), entry.holder(), () -> reply.accept(denial));
        } else {
            reply.accept(result);
        }
    }

    private boolean hasAnotherToken(Access access, Key lock) {
        return access.tokens().entrySet().stream()
                .anyMatch(token -> token.getValue().user().equals(user)
                        && !token.getKey().equals(caller)
                        && mayWait(access, token.getKey(), lock));
    }

    private static boolean mayWait(Access access, Credential credential, Key lock) {
        return access.isPermitted(credential, Role.Permission.LOCK, KeyRange.of(lock))
                || access.isPermitted(credential, Role.ClusterPermission.OPERATE);
    }

    /**
     * Removes the queue entry, but only if {@code holder} still holds the lock. Otherwise the entry may have become the
     * holder, and another request may be using the lock.
     */
    private void remove(long lease, Holder holder, Runnable done) {
        Command end = new Command.Authenticated(
                Credential.SERVER, new Command.Fenced(holder.name(), holder.fence(), new LeaseCommand.Revoke(lease)));
        node.read(
                new Query.Leases(lease - 1, 1),
                Consistency.STALE,
                AuthenticatedNode.INTERNAL_REQUEST_MILLIS,
                listed -> {
                    if (isOwn(lease, listed)) {
                        node.write(
                                CommandCodec.encode(end),
                                AuthenticatedNode.INTERNAL_REQUEST_MILLIS,
                                written -> done.run());
                    } else {
                        done.run();
                    }
                });
    }

    /**
     * Returns whether the lock queue entry belongs to this user or has no owner. An operator may wait on another user's
     * entry, which must not be removed when the operator is denied.
     */
    private boolean isOwn(long lease, ReadResult listed) {
        return listed instanceof ReadResult.Served served
                && served.result() instanceof QueryResult.Leases page
                && page.items().stream()
                        .anyMatch(item -> item.id() == lease
                                && (item.owner() == null || item.owner().equals(user)));
    }
}
