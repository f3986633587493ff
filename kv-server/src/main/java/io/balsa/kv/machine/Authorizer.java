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
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a user is permitted to execute every part of a command or query, against the state that it will run on.
 * Whatever the result reveals needs a permission too: a write that returns the previous value requires read permission.
 * Owned by the state machine's thread.
 */
final class Authorizer implements Command.Handler<Boolean>, LeaseCommand.LeaseHandler<Boolean>, Query.Handler<Boolean> {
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
        return access.isUserPermitted(user, permission, KeyRange.of(key));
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
        return owner == null || owner.equals(user) || access.isUserPermitted(user, Role.ClusterPermission.OPERATE);
    }

    /** Returns whether the user may create leases: an operator, or a user who may write some key or take some lock. */
    private boolean mayHaveLeases() {
        return !access.rangesOf(user, Role.Permission.WRITE).isEmpty()
                || !access.rangesOf(user, Role.Permission.LOCK).isEmpty()
                || access.isUserPermitted(user, Role.ClusterPermission.OPERATE);
    }

    /**
     * Returns whether the user may renew or revoke the lease. That affects its lock and all of its keys, so it requires
     * the permissions for them.
     */
    private boolean mayRenewOrRevoke(long id) {
        StoredLease lease = leases.find(id);
        if (lease == null || !rules.corrected() || access.isUserPermitted(user, Role.ClusterPermission.OPERATE)) {
            return owns(lease);
        }
        StoredLease.QueueEntry queueEntry = lease.queueEntry();
        boolean mayHold = queueEntry == null ? mayHaveLeases() : isPermitted(Role.Permission.LOCK, queueEntry.name());
        return owns(lease) && mayHold && leases.keysAreWithin(lease, access.rangesOf(user, Role.Permission.WRITE));
    }

    /**
     * Returns whether the user may attach a key to the lease. If the lease has no owner, the user must pass
     * {@link #mayRenewOrRevoke}. Renewing a lease requires write permission on all of its keys, so without this check
     * any user could block the renewals by attaching a key that the renewing client may not write.
     */
    private boolean mayAttachTo(long id) {
        StoredLease lease = leases.find(id);
        return (lease != null && lease.owner() == null) ? mayRenewOrRevoke(id) : owns(lease);
    }

    /** Returns whether a listing shows this lease to the user. */
    boolean maySeeLease(StoredLease lease) {
        StoredLease.QueueEntry queueEntry = lease.queueEntry();
        return owns(lease)
                && (queueEntry == null
                        || maySeeLock(queueEntry.name())
                        || access.isUserPermitted(user, Role.ClusterPermission.OPERATE));
    }

    @Override
    public Boolean onPut(Command.Put put) {
        return isPermitted(Role.Permission.WRITE, put.key())
                && (!put.returnPrevious() || isPermitted(Role.Permission.READ, put.key()));
    }

    @Override
    public Boolean onDelete(Command.Delete delete) {
        return isPermitted(Role.Permission.WRITE, delete.key())
                && (!delete.returnPrevious() || isPermitted(Role.Permission.READ, delete.key()));
    }

    @Override
    public Boolean onDeleteRange(Command.DeleteRange delete) {
        return access.isUserPermitted(user, Role.Permission.WRITE, delete.range());
    }

    @Override
    public Boolean onAuthenticated(Command.Authenticated authenticated) {
        return false; // A nested caller would allow impersonation.
    }

    @Override
    public Boolean onIdempotent(Command.Idempotent idempotent) {
        return idempotent.command().accept(this);
    }

    @Override
    public Boolean onSequenced(Command.Sequenced sequenced) {
        return sequenced.command().accept(this);
    }

    /** Checks the conditions and both branches. Conditions need read permission, because they reveal key contents. */
    @Override
    public Boolean onTxn(Command.Txn txn) {
        return txn.conditions().stream().allMatch(this::isPermitted)
                && areAllPermitted(txn.then())
                && areAllPermitted(txn.otherwise());
    }

    private boolean isPermitted(TxnCondition condition) {
        return condition instanceof TxnCondition.OnLock lock
                ? maySeeLock(lock.name())
                : access.isUserPermitted(user, Role.Permission.READ, condition.range());
    }

    private boolean areAllPermitted(List<TxnOperation> operations) {
        return operations.stream().allMatch(this::isPermitted);
    }

    private boolean isPermitted(TxnOperation operation) {
        if (operation instanceof TxnOperation.Nested nested) {
            return onTxn(nested.txn());
        }
        if (operation instanceof TxnOperation.GetRange get) {
            return access.isUserPermitted(user, Role.Permission.READ, get.read().range());
        }
        if (operation instanceof TxnOperation.DeleteRange delete) {
            return access.isUserPermitted(user, Role.Permission.WRITE, delete.range())
                    && (!delete.returnPrevious() || access.isUserPermitted(user, Role.Permission.READ, delete.range()));
        }
        if (operation instanceof TxnOperation.Append append) {
            return onAppend(append.append()) && (append.lease() == 0 || mayAttachTo(append.lease()));
        }
        if (operation instanceof TxnOperation.Unlock unlock) {
            return isPermitted(Role.Permission.LOCK, unlock.name()) && mayRenewOrRevoke(unlock.fence());
        }
        Key key = ((TxnOperation.SingleKey) operation).key();
        if (operation instanceof TxnOperation.Update update) {
            Long lease = update.lease();
            return isPermitted(Role.Permission.WRITE, key)
                    && (!update.returnPrevious() || isPermitted(Role.Permission.READ, key))
                    && (lease == null || lease == 0 || mayAttachTo(lease));
        }
        if (operation instanceof TxnOperation.Get) {
            return isPermitted(Role.Permission.READ, key);
        }
        if (operation instanceof TxnOperation.Increment && !isPermitted(Role.Permission.READ, key)) {
            return false;
        }
        return isPermitted(Role.Permission.WRITE, key)
                && (!(operation instanceof TxnOperation.Put put) || put.lease() == 0 || mayAttachTo(put.lease()));
    }

    @Override
    public Boolean onAppend(Command.Append append) {
        return access.isUserPermitted(
                user, Role.Permission.WRITE, KeyRange.ofPrefix(append.prefix().sharedBytes()));
    }

    @Override
    public Boolean onFenced(Command.Fenced fenced) {
        if (fenced.command() instanceof LeaseCommand.Revoke revoke) {
            return isPermitted(Role.Permission.LOCK, fenced.name()) && mayRenewOrRevoke(revoke.lease());
        }
        return maySeeLock(fenced.name()) && fenced.command().accept(this);
    }

    @Override
    public Boolean onWithLease(Command.WithLease withLease) {
        return withLease.command().accept(this) && (withLease.lease() == 0 || mayAttachTo(withLease.lease()));
    }

    @Override
    public Boolean onLease(LeaseCommand command) {
        return command.accept((LeaseCommand.LeaseHandler<Boolean>) this);
    }

    @Override
    public Boolean onAccess(AccessCommand command) {
        return access.isUserPermitted(user, Role.ClusterPermission.OPERATE);
    }

    @Override
    public Boolean onHistory(HistoryCommand command) {
        return access.isUserPermitted(user, Role.ClusterPermission.OPERATE);
    }

    @Override
    public Boolean onGrant(LeaseCommand.Grant grant) {
        return !rules.corrected() || mayHaveLeases();
    }

    @Override
    public Boolean onGrantEtcd(LeaseCommand.GrantEtcd grant) {
        return mayHaveLeases();
    }

    @Override
    public Boolean onKeepAlive(LeaseCommand.KeepAlive keepAlive) {
        return mayRenewOrRevoke(keepAlive.lease());
    }

    @Override
    public Boolean onKeepAliveAll(LeaseCommand.KeepAliveAll keepAlive) {
        return true; // Each renewal is checked when it is applied.
    }

    @Override
    public Boolean onRevoke(LeaseCommand.Revoke revoke) {
        return mayRenewOrRevoke(revoke.lease());
    }

    @Override
    public Boolean onAcquire(LeaseCommand.Acquire acquire) {
        return isPermitted(Role.Permission.LOCK, acquire.name());
    }

    @Override
    public Boolean onStepDown(LeaseCommand.StepDown stepDown) {
        return onFenced(
                new Command.Fenced(stepDown.name(), stepDown.fence(), new LeaseCommand.Revoke(stepDown.fence())));
    }

    @Override
    public Boolean onElapsed(LeaseCommand.Elapsed elapsed) {
        return access.isUserPermitted(user, Role.ClusterPermission.OPERATE);
    }

    @Override
    public Boolean onAuthenticated(Query.Authenticated authenticated) {
        return false;
    }

    @Override
    public Boolean onGet(Query.Get get) {
        return isPermitted(Role.Permission.READ, get.key());
    }

    @Override
    public Boolean onPage(Query.Page page) {
        return access.isUserPermitted(user, Role.Permission.READ, page.range());
    }

    @Override
    public Boolean onSince(Query.Since since) {
        return onPage(since.page());
    }

    @Override
    public Boolean onCount(Query.Count count) {
        return access.isUserPermitted(user, Role.Permission.READ, count.range());
    }

    @Override
    public Boolean onAt(Query.At at) {
        return at.query().accept(this);
    }

    @Override
    public Boolean onVersions(Query.Versions versions) {
        return isPermitted(Role.Permission.READ, versions.key());
    }

    @Override
    public Boolean onChanges(Query.Changes changes) {
        return Stream.concat(changes.keys().stream(), changes.locks().stream())
                .allMatch(range -> access.isUserPermitted(user, Role.Permission.WATCH, range));
    }

    @Override
    public Boolean onHistory(Query.History history) {
        return true;
    }

    @Override
    public Boolean onRevisionAt(Query.RevisionAt query) {
        return true;
    }

    @Override
    public Boolean onTimeOf(Query.TimeOf query) {
        return true;
    }

    @Override
    public Boolean onLease(Query.Lease lease) {
        StoredLease found = leases.find(lease.id());
        return owns(found)
                && (found == null
                        || !lease.withKeys()
                        || leases.keysAreWithin(found, access.rangesOf(user, Role.Permission.READ)));
    }

    @Override
    public Boolean onLeases(Query.Leases query) {
        return true; // The listing is filtered per lease instead.
    }

    @Override
    public Boolean onLock(Query.Lock lock) {
        return maySeeLock(lock.name());
    }

    @Override
    public Boolean onLocks(Query.Locks locks) {
        return access.isUserPermitted(user, Role.Permission.READ, locks.range())
                || access.isUserPermitted(user, Role.Permission.LOCK, locks.range());
    }

    @Override
    public Boolean onQueueEntry(Query.QueueEntry queueEntry) {
        return mayRenewOrRevoke(queueEntry.lease());
    }

    @Override
    public Boolean onCheckPermission(Query.CheckPermission check) {
        return access.isUserPermitted(user, check.permission());
    }

    @Override
    public Boolean onAccess(Query.AccessSnapshot query) {
        return access.isUserPermitted(user, Role.ClusterPermission.OPERATE);
    }

    @Override
    public Boolean onDiscardsHistory(Query.DiscardsHistory query) {
        return query.command().accept(this);
    }

    @Override
    public Boolean onEarlierAttempt(Query.EarlierAttempt query) {
        // This query is internal, so no client may send it. When the server runs it, the query checks the permissions
        // of the command that it looks up.
        return false;
    }
}
