package io.balsa.kv.machine;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.State;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows the committed entries that are not applied yet, and finds the lease renewals among them that are certain to
 * succeed. It changes no state. Owned by the state machine's thread.
 *
 * <p>A lease ends only by expiry, by revocation, or with its last key if a put created it. A caller loses the right to
 * renew it only by a request to step down, a change of access, or when another user attaches a key that the caller
 * may not write. A renewal that would succeed in the applied state therefore succeeds at its own index,
 * unless an entry in between does one of these.
 */
public final class RenewalForecast {
    /** What the examined entries do to one lease. An index is 0 if there is no such entry. */
    private static final class Effects {
        long lastIndex;
        long renewedDeadline;
        long revokeIndex;
        long attachIndex;
        Credential attacher = Credential.ANONYMOUS;

        /** The last attachment by any caller but {@link #attacher}. */
        long otherAttachIndex;
    }

    private static final Effects NO_EFFECTS = new Effects();

    private final State state;
    private final PendingSteps pending;
    private final LeaseTable leases;
    private final LockTable locks;
    private final AccessTable access;
    private final VersionRules rules;
    private final Revision revision;
    private final Predicate<Command> isPermitted;

    /** By lease ID, in the order of {@link Effects#lastIndex}. */
    private final Map<Long, Effects> effects = new LinkedHashMap<>();

    private long examinedIndex;
    private long accessChangeIndex;

    /** The lease clock after the last examined entry. */
    private long clock;

    RenewalForecast(
            State state,
            PendingSteps pending,
            LeaseTable leases,
            LockTable locks,
            AccessTable access,
            VersionRules rules,
            Revision revision,
            Predicate<Command> isPermitted) {
        this.state = state;
        this.pending = pending;
        this.leases = leases;
        this.locks = locks;
        this.access = access;
        this.rules = rules;
        this.revision = revision;
        this.isPermitted = isPermitted;
    }

    /** Returns the index of the entry to pass to {@link #examine} or {@link #skip} next. */
    public long nextIndex() {
        return Math.max(examinedIndex, state.lastApplied()) + 1;
    }

    /** Passes an entry that has no command. */
    public void skip() {
        if (examinedIndex <= state.lastApplied()) {
            clock = leases.now();
        }
        examinedIndex = nextIndex();
        Iterator<Effects> oldest = effects.values().iterator();
        while (oldest.hasNext() && isApplied(oldest.next().lastIndex)) {
            oldest.remove();
        }
    }

    /**
     * Examines the command of the next entry.
     *
     * @return its outcome if it is a renewal that is certain to succeed, and otherwise null. The revision in the outcome
     *     is that of the applied state. Of combined renewals, it confirms those that are certain
     */
    public @Nullable Outcome examine(ByteBuffer encoded) {
        skip();
        Command command;
        try {
            command = CommandCodec.decode(encoded);
        } catch (MalformedCommandException changesNothing) {
            return null;
        }
        Command inner = command.unwrapped();
        Credential caller = command instanceof Command.Authenticated by ? by.caller() : Credential.ANONYMOUS;
        if (inner.isRenewal() && CommandCodec.idempotencyKey(encoded) != null) {
            return null; // The outcome may be that of another command.
        }
        switch (inner) {
            case LeaseCommand.KeepAlive renewal -> {
                return renew(command, caller, renewal);
            }
            case LeaseCommand.KeepAliveAll renewals -> {
                return isPermitted.test(command) ? renewAll(caller, renewals) : null;
            }
            case LeaseCommand.Elapsed elapsed -> {
                boolean hasBegun = !pending.isEmpty() && isApplied(examinedIndex - 1);
                clock += hasBegun ? 0 : elapsed.millis();
            }
            case LeaseCommand.Revoke revoke -> noteRevocation(revoke.lease());
            case LeaseCommand.StepDown stepDown -> change(stepDown.fence()).revokeIndex = examinedIndex;
            case AccessCommand _ -> accessChangeIndex = examinedIndex;
            case Command.Txn txn -> noteReleases(txn);
            case Command.Put _,
                    Command.Delete _,
                    Command.DeleteRange _,
                    Command.Idempotent _,
                    Command.Sequenced _,
                    Command.Append _,
                    Command.Fenced _,
                    Command.WithLease _,
                    Command.Authenticated _,
                    LeaseCommand.Grant _,
                    LeaseCommand.GrantEtcd _,
                    LeaseCommand.Acquire _,
                    HistoryCommand _ -> {}
        }
        if (command instanceof Command.Authenticated by) {
            noteAttachments(by.command(), caller);
        }
        return null;
    }

    private void noteRevocation(long lease) {
        Effects revoked = change(lease);
        revoked.revokeIndex = examinedIndex;
        revoked.renewedDeadline = 0; // An etcd client may grant another lease with this ID.
    }

    private void noteReleases(Command.Txn txn) {
        txn.operations().forEach(operation -> {
            if (operation instanceof TxnOperation.Unlock unlock) {
                noteRevocation(unlock.fence());
            } else if (operation instanceof TxnOperation.Nested nested) {
                noteReleases(nested.txn());
            }
        });
    }

    private @Nullable Outcome renewAll(Credential caller, LeaseCommand.KeepAliveAll renewals) {
        List<Long> ttlMillis = new ArrayList<>();
        for (long lease : renewals.leases()) {
            LeaseCommand.KeepAlive one = new LeaseCommand.KeepAlive(lease, 0);
            Outcome outcome = renew(new Command.Authenticated(caller, one), caller, one);
            ttlMillis.add(outcome instanceof Outcome.Granted granted ? granted.ttlMillis() : 0L);
        }
        return ttlMillis.stream().allMatch(ttl -> ttl == 0) ? null : new Outcome.Renewed(revision.last(), ttlMillis);
    }

    private @Nullable Outcome renew(Command command, Credential caller, LeaseCommand.KeepAlive renewal) {
        StoredLease lease = leases.findAlive(renewal.lease(), renewal.kind());
        Effects earlier = effects.getOrDefault(renewal.lease(), NO_EFFECTS);
        if (lease == null
                || locks.askedBy(lease) != null
                || mayEnd(lease, earlier)
                || mayLosePermission(caller, earlier)
                || !isPermitted.test(command)) {
            return null;
        }
        change(lease.id()).renewedDeadline = leases.deadline(clock - leases.now() + lease.ttlMillis());
        return new Outcome.Granted(revision.last(), lease.id(), lease.ttlMillis());
    }

    private boolean mayEnd(StoredLease lease, Effects earlier) {
        // A waiter that acquires its lock keeps only one TTL of its deadline.
        long storedDeadline = Math.min(lease.deadline(), leases.deadline(lease.ttlMillis()));
        return Math.max(storedDeadline, earlier.renewedDeadline) <= clock
                || !isApplied(earlier.revokeIndex)
                || lease.createdForKey();
    }

    private boolean mayLosePermission(Credential caller, Effects earlier) {
        long foreignAttachIndex = caller.equals(earlier.attacher) ? earlier.otherAttachIndex : earlier.attachIndex;
        // A membership entry may start the corrected rules, which are stricter.
        return !isApplied(accessChangeIndex)
                || (access.current().isAuthEnabled() && (!isApplied(foreignAttachIndex) || !rules.corrected()));
    }

    private void noteAttachments(Command command, Credential caller) {
        switch (command) {
            case Command.Idempotent idempotent -> noteAttachments(idempotent.command(), caller);
            case Command.Sequenced sequenced -> noteAttachments(sequenced.command(), caller);
            case Command.Fenced fenced -> noteAttachments(fenced.command(), caller);
            case Command.WithLease put -> noteAttachment(put.lease(), caller);
            case Command.Txn txn -> txn.operations().forEach(operation -> noteAttachments(operation, caller));
            case Command.Put _,
                    Command.Delete _,
                    Command.DeleteRange _,
                    Command.Append _,
                    Command.Authenticated _,
                    LeaseCommand _,
                    AccessCommand _,
                    HistoryCommand _ -> {}
        }
    }

    private void noteAttachments(TxnOperation operation, Credential caller) {
        switch (operation) {
            case TxnOperation.Put put -> noteAttachment(put.lease(), caller);
            case TxnOperation.Update update when update.lease() != null -> noteAttachment(update.lease(), caller);
            case TxnOperation.Append append -> noteAttachment(append.lease(), caller);
            case TxnOperation.Nested nested -> noteAttachments(nested.txn(), caller);
            case TxnOperation.Delete _,
                    TxnOperation.Get _,
                    TxnOperation.Increment _,
                    TxnOperation.Update _,
                    TxnOperation.Unlock _,
                    TxnOperation.GetRange _,
                    TxnOperation.DeleteRange _ -> {}
        }
    }

    private void noteAttachment(long lease, Credential caller) {
        Effects attached = change(lease);
        if (!caller.equals(attached.attacher)) {
            attached.otherAttachIndex = attached.attachIndex;
            attached.attacher = caller;
        }
        attached.attachIndex = examinedIndex;
    }

    private Effects change(long lease) {
        Effects changed = Objects.requireNonNullElseGet(effects.remove(lease), Effects::new);
        changed.lastIndex = examinedIndex;
        effects.put(lease, changed);
        return changed;
    }

    private boolean isApplied(long index) {
        return index <= state.lastApplied();
    }
}
