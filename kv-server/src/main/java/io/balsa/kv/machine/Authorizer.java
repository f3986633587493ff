package io.balsa.kv.machine;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Query;
import io.balsa.kv.Role;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a user is permitted to execute every part of a command or query, against the state that it will run on.
 * Whatever the result reveals needs a permission too: a write that returns the previous value requires read permission.
 * Owned by the state machine's thread.
 */
final class Authorizer {
    private final Access access;
    private final String user;
    private final LeaseTable leases;
    private final VersionRules rules;

    Authorizer(Access access, String user, LeaseTable leases, VersionRules rules) {
        this.access = access;
        this.user = user;
        this.leases = leases;
        this.rules = rules;
    }

    private boolean isPermitted(Role.Permission permission, Key key) {
        return isPermitted(permission, KeyRange.of(key));
    }

    private boolean isPermitted(Role.Permission permission, KeyRange range) {
        return access.isUserPermitted(user, permission, range);
    }

    private boolean isOperator() {
        return access.isUserPermitted(user, Role.ClusterPermission.OPERATE);
    }

    private boolean mayWrite(KeyRange range, boolean returnPrevious) {
        return isPermitted(Role.Permission.WRITE, range)
                && (!returnPrevious || isPermitted(Role.Permission.READ, range));
    }

    /** Returns whether the user may see the lock's holder, which requires read or lock permission. */
    private boolean maySeeLock(Key name) {
        return isPermitted(Role.Permission.READ, name) || isPermitted(Role.Permission.LOCK, name);
    }

    /**
     * Returns whether the user owns the lease or is an operator. Also true for a lease without an owner, and for a
     * missing one, so that the caller gets "not found".
     */
    private boolean owns(@Nullable StoredLease found) {
        String owner = found == null ? null : found.owner();
        return owner == null || owner.equals(user) || isOperator();
    }

    /** Returns whether the user may create leases: an operator, or a user who may write some key or take some lock. */
    private boolean mayHaveLeases() {
        return !access.rangesOf(user, Role.Permission.WRITE).isEmpty()
                || !access.rangesOf(user, Role.Permission.LOCK).isEmpty()
                || isOperator();
    }

    /**
     * Returns whether the user may renew or revoke the lease. That affects its lock and all of its keys, so it requires
     * the permissions for them.
     */
    private boolean mayRenewOrRevoke(long id) {
        StoredLease lease = leases.find(id);
        if (lease == null || !rules.corrected() || isOperator()) {
            return owns(lease);
        }
        StoredLease.QueueEntry queueEntry = lease.queueEntry();
        boolean mayHold = queueEntry == null ? mayHaveLeases() : isPermitted(Role.Permission.LOCK, queueEntry.name());
        return owns(lease) && mayHold && leases.keysAreWithin(lease, access.rangesOf(user, Role.Permission.WRITE));
    }

    private boolean mayRelease(Key lock, long lease) {
        return isPermitted(Role.Permission.LOCK, lock) && mayRenewOrRevoke(lease);
    }

    /**
     * Returns whether the user may attach a key to the lease. If the lease has no owner, the user must pass
     * {@link #mayRenewOrRevoke}. Renewing a lease requires write permission on all of its keys, so without this check
     * any user could block the renewals by attaching a key that the renewing client may not write.
     *
     * @param id 0 for no existing lease, which needs no permission
     */
    private boolean mayAttachTo(long id) {
        if (id == 0) {
            return true;
        }
        StoredLease lease = leases.find(id);
        return (lease != null && lease.owner() == null) ? mayRenewOrRevoke(id) : owns(lease);
    }

    /** Returns whether a listing shows this lease to the user. */
    boolean maySeeLease(StoredLease lease) {
        StoredLease.QueueEntry queueEntry = lease.queueEntry();
        return owns(lease) && (queueEntry == null || maySeeLock(queueEntry.name()) || isOperator());
    }

    boolean permits(Command command) {
        return switch (command) {
            case Command.Put put -> mayWrite(KeyRange.of(put.key()), put.returnPrevious());
            case Command.Delete delete -> mayWrite(KeyRange.of(delete.key()), delete.returnPrevious());
            case Command.DeleteRange delete -> isPermitted(Role.Permission.WRITE, delete.range());
            case Command.Append append ->
                isPermitted(
                        Role.Permission.WRITE, KeyRange.ofPrefix(append.prefix().sharedBytes()));
            case Command.Txn txn -> permitsTxn(txn);
            case Command.Authenticated _ -> false; // A nested caller would allow impersonation.
            case Command.Idempotent idempotent -> permits(idempotent.command());
            case Command.Sequenced sequenced -> permits(sequenced.command());
            case Command.Fenced(Key name, var _, LeaseCommand.Revoke revoke) -> mayRelease(name, revoke.lease());
            case Command.Fenced fenced -> maySeeLock(fenced.name()) && permits(fenced.command());
            case Command.WithLease withLease -> permits(withLease.command()) && mayAttachTo(withLease.lease());
            case LeaseCommand.Grant _ -> !rules.corrected() || mayHaveLeases();
            case LeaseCommand.GrantEtcd _ -> mayHaveLeases();
            case LeaseCommand.KeepAlive keepAlive -> mayRenewOrRevoke(keepAlive.lease());
            case LeaseCommand.KeepAliveAll _ -> true; // Each renewal is checked when it is applied.
            case LeaseCommand.Revoke revoke -> mayRenewOrRevoke(revoke.lease());
            case LeaseCommand.Acquire acquire -> isPermitted(Role.Permission.LOCK, acquire.name());
            case LeaseCommand.StepDown(Key name, long fence) -> mayRelease(name, fence);
            case LeaseCommand.Elapsed _, AccessCommand _, HistoryCommand _ -> isOperator();
        };
    }

    /** Checks the conditions and both branches. Conditions need read permission, because they reveal key contents. */
    private boolean permitsTxn(Command.Txn txn) {
        return txn.conditions().stream().allMatch(this::permitsCondition)
                && txn.operations().allMatch(this::permitsOperation);
    }

    private boolean permitsCondition(TxnCondition condition) {
        return condition instanceof TxnCondition.OnLock lock
                ? maySeeLock(lock.name())
                : isPermitted(Role.Permission.READ, condition.range());
    }

    private boolean permitsOperation(TxnOperation operation) {
        return switch (operation) {
            case TxnOperation.Put put -> isPermitted(Role.Permission.WRITE, put.key()) && mayAttachTo(put.lease());
            case TxnOperation.Delete(Key key) -> isPermitted(Role.Permission.WRITE, key);
            case TxnOperation.Get(Key key) -> isPermitted(Role.Permission.READ, key);
            case TxnOperation.Increment increment ->
                isPermitted(Role.Permission.READ, increment.key())
                        && isPermitted(Role.Permission.WRITE, increment.key());
            case TxnOperation.Update update ->
                mayWrite(KeyRange.of(update.key()), update.returnPrevious())
                        && (update.lease() == null || mayAttachTo(update.lease()));
            case TxnOperation.Append append -> permits(append.append()) && mayAttachTo(append.lease());
            case TxnOperation.Unlock(Key name, long fence) -> mayRelease(name, fence);
            case TxnOperation.GetRange get ->
                isPermitted(Role.Permission.READ, get.read().range());
            case TxnOperation.DeleteRange delete -> mayWrite(delete.range(), delete.returnPrevious());
            case TxnOperation.Nested(Command.Txn txn) -> permitsTxn(txn);
        };
    }

    boolean permits(Query query) {
        return switch (query) {
            case Query.Get(Key key) -> isPermitted(Role.Permission.READ, key);
            case Query.Page page -> isPermitted(Role.Permission.READ, page.range());
            case Query.Since since -> permits(since.page());
            case Query.Count count -> isPermitted(Role.Permission.READ, count.range());
            case Query.At at -> permits(at.query());
            case Query.Versions versions -> isPermitted(Role.Permission.READ, versions.key());
            case Query.Changes changes ->
                Stream.concat(changes.keys().stream(), changes.locks().stream())
                        .allMatch(range -> isPermitted(Role.Permission.WATCH, range));
            case Query.History _, Query.RevisionAt _, Query.TimeOf _ -> true;
            case Query.Lease lease -> mayLookUp(lease);
            case Query.Leases _ -> true; // The listing is filtered per lease instead.
            case Query.Lock lock -> maySeeLock(lock.name());
            case Query.Locks locks ->
                isPermitted(Role.Permission.READ, locks.range()) || isPermitted(Role.Permission.LOCK, locks.range());
            case Query.QueueEntry(long lease) -> mayRenewOrRevoke(lease);
            case Query.CheckPermission check -> access.isUserPermitted(user, check.permission());
            case Query.AccessSnapshot _ -> isOperator();
            case Query.DiscardsHistory(Command command) -> permits(command);
            case Query.Authenticated _ -> false;
            // This query is internal, so no client may send it. When the server runs it, the query checks the
            // permissions of the command that it looks up.
            case Query.EarlierAttempt _ -> false;
        };
    }

    private boolean mayLookUp(Query.Lease lease) {
        StoredLease found = leases.find(lease.id());
        return owns(found)
                && (found == null
                        || !lease.withKeys()
                        || leases.keysAreWithin(found, access.rangesOf(user, Role.Permission.READ)));
    }
}
