package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Outcome.AccessChanged.Result;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.WriteId;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Who may do what, as one would tell it; {@link KvModelTest} tries the rest. */
class AccessTest {
    private static final Credential OPERATOR = token(1);
    private static final Credential APP = token(2);
    private static final Credential OTHER = token(3);

    private final KvStateMachine machine = new KvStateMachine(new MemoryState());

    private static Credential token(int number) {
        byte[] hash = new byte[Credential.HASH_BYTES];
        hash[0] = (byte) number;
        return Credential.ofToken(hash);
    }

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private Outcome apply(Credential caller, Command command) {
        return apply(new Command.Authenticated(caller, command));
    }

    private void changes(Result expected, AccessCommand command) {
        Outcome outcome = apply(OPERATOR, command);
        assertThat(outcome).isEqualTo(new Outcome.AccessChanged(machine.revision(), expected));
    }

    private void limit() {
        apply(new AccessCommand.SetAuthEnabled(true, OPERATOR));
        changes(Result.CREATED, new AccessCommand.PutRole(role("app", "a/", Role.Permission.WRITE.bit)));
        changes(Result.CREATED, new AccessCommand.PutUser("app", List.of("app")));
        changes(Result.CREATED, new AccessCommand.PutToken(APP, "app"));
    }

    private static Role role(String name, String prefix, int rights) {
        Role.Grant grant = new Role.Grant(prefix.getBytes(StandardCharsets.UTF_8), rights);
        return new Role(name, List.of(grant), Role.ClusterPermission.NOTHING);
    }

    private static Command.Put put(String key, boolean returnPrevious) {
        return new Command.Put(Key.of(key), ByteBuffer.allocate(0), Precondition.NONE, returnPrevious);
    }

    private Outcome denied(boolean known) {
        return new Outcome.Denied(machine.revision(), known);
    }

    @Test
    void permissionsAreEnforcedOnlyWhileAuthenticationIsEnabled() {
        assertThat(apply(put("a/1", true))).isInstanceOf(Outcome.Written.class);
        assertThat(apply(APP, put("a/1", true))).isInstanceOf(Outcome.Written.class);
        limit();
        assertThat(apply(put("a/1", false))).isEqualTo(denied(false));
        assertThat(apply(OTHER, put("a/1", false))).isEqualTo(denied(false));
        assertThat(apply(APP, put("a/1", false))).isInstanceOf(Outcome.Written.class);
        assertThat(apply(APP, put("a/1", true))).isEqualTo(denied(true));
        assertThat(apply(APP, put("b/1", false))).isEqualTo(denied(true));
        changes(Result.REPLACED, new AccessCommand.SetAuthEnabled(false, Credential.ANONYMOUS));
        assertThat(apply(put("b/1", false))).isInstanceOf(Outcome.Written.class);
    }

    @Test
    void commandIsAuthorizedWithThePermissionsAtItsLogIndex() {
        limit();
        ByteBuffer command = CommandCodec.encode(new Command.Authenticated(APP, put("a/1", false)));
        changes(Result.REPLACED, new AccessCommand.PutUser("app", List.of()));
        assertThat(machine.apply(machine.lastApplied() + 1, command)).isEqualTo(denied(true));
        changes(Result.DELETED, new AccessCommand.DeleteUser("app"));
        assertThat(machine.apply(machine.lastApplied() + 1, command)).isEqualTo(denied(false));
    }

    @Test
    void idempotencyKeyDoesNotRevealAnotherUsersOutcome() {
        limit();
        Command.Idempotent once = new Command.Idempotent(new IdempotencyKey("id"), put("a/1", false));
        Outcome written = apply(APP, once);
        assertThat(apply(APP, once)).isEqualTo(written);
        ByteBuffer stranger = CommandCodec.encode(new Command.Authenticated(OTHER, once));
        assertThat(machine.lookupEarlierAttempt(stranger, 0)).isEqualTo(IdempotencyLookup.NONE);
        assertThat(machine.apply(machine.lastApplied() + 1, stranger)).isEqualTo(denied(false));
        ByteBuffer own = CommandCodec.encode(new Command.Authenticated(APP, once));
        assertThat(machine.lookupEarlierAttempt(own, 0).outcome()).isEqualTo(written);
    }

    @Test
    void writeIdDoesNotRevealAnotherUsersOutcome() {
        limit();
        Command write = new Command.Sequenced(new WriteId(new UUID(1, 1), 1, 0), put("a/1", false));
        Outcome written = apply(OPERATOR, write);
        assertThat(apply(APP, write)).isEqualTo(new Outcome.Forgotten(written.revision()));
        assertThat(apply(OPERATOR, write)).isEqualTo(written);
    }

    @Test
    void writeIdKeepsItsOutcomeWhenRolesChange() {
        limit();
        Command allowed = new Command.Sequenced(new WriteId(new UUID(1, 1), 1, 0), put("a/1", false));
        Command forbidden = new Command.Sequenced(new WriteId(new UUID(1, 2), 1, 0), put("b/1", false));
        Outcome written = apply(APP, allowed);
        assertThat(apply(APP, forbidden)).isEqualTo(denied(true));
        changes(Result.REPLACED, new AccessCommand.PutRole(role("app", "b/", Role.Permission.WRITE.bit)));
        assertThat(apply(APP, allowed)).isEqualTo(written);
        assertThat(apply(APP, forbidden)).isEqualTo(denied(true));
    }

    @Test
    void leaseIsAccessibleOnlyToItsOwnerAndOperators() {
        limit();
        changes(Result.CREATED, new AccessCommand.PutUser("other", List.of("app")));
        changes(Result.CREATED, new AccessCommand.PutToken(OTHER, "other"));
        long lease = ((Outcome.Granted) apply(APP, new LeaseCommand.Grant(1_000))).lease();
        assertThat(apply(OTHER, new LeaseCommand.Revoke(lease))).isEqualTo(denied(true));
        assertThat(apply(OTHER, new LeaseCommand.KeepAlive(lease, 0))).isEqualTo(denied(true));
        assertThat(apply(OTHER, new Command.WithLease(lease, 0, put("a/1", false))))
                .isEqualTo(denied(true));
        assertThat(machine.query(new Query.Authenticated(OTHER, new Query.Lease(lease))))
                .isEqualTo(new QueryResult.Denied(machine.revision(), true));
        assertThat(apply(APP, new LeaseCommand.KeepAlive(lease, 0))).isInstanceOf(Outcome.Granted.class);
        assertThat(apply(OPERATOR, new LeaseCommand.Revoke(lease))).isInstanceOf(Outcome.Ended.class);
    }

    @Test
    void tokensPerUserAreLimitedAndDeletedWithTheUser() {
        limit();
        for (int number = 10; number < 10 + AccessCommand.TOKENS_PER_USER_MAX - 1; number++) {
            changes(Result.CREATED, new AccessCommand.PutToken(token(number), "app"));
        }
        changes(Result.FULL, new AccessCommand.PutToken(OTHER, "app"));
        changes(Result.DELETED, new AccessCommand.DeleteToken(APP.id()));
        changes(Result.CREATED, new AccessCommand.PutToken(OTHER, "app"));
        assertThat(machine.access().userOf(APP)).isNull();
        assertThat(machine.access().userOf(OTHER)).isEqualTo("app");
        changes(Result.DELETED, new AccessCommand.DeleteUser("app"));
        assertThat(machine.access().tokens()).containsOnlyKeys(OPERATOR);
    }

    @Test
    void credentialToStringHidesItsContent() {
        assertThat(APP).hasToString("TOKEN");
        assertThat(Credential.ofCertificate("no/name")).isEqualTo(Credential.ANONYMOUS);
    }

    private void upgrade() {
        machine.applyMembership(machine.lastApplied() + 1, ByteBuffer.allocate(0), 5);
    }

    private void appHas(Role... roles) {
        for (Role role : roles) {
            apply(OPERATOR, new AccessCommand.PutRole(role));
        }
        changes(
                Result.REPLACED,
                new AccessCommand.PutUser(
                        "app", Arrays.stream(roles).map(Role::name).toList()));
    }

    @Test
    void lockRenewalRequiresTheLockPermissionFromCommandVersion5On() {
        limit();
        appHas(role("locks", "a/", Role.Permission.LOCK.bit));
        long lease = apply(APP, new LeaseCommand.Acquire(Key.of("a/job"), 1_000, 0, ByteBuffer.allocate(0)))
                .revision();
        appHas(role("locks", "b/", Role.Permission.LOCK.bit));
        assertThat(apply(APP, new LeaseCommand.KeepAlive(lease, 0))).isInstanceOf(Outcome.Granted.class);
        upgrade();
        machine.reload();
        assertThat(apply(APP, new LeaseCommand.KeepAlive(lease, 0))).isEqualTo(denied(true));
        assertThat(apply(APP, new LeaseCommand.Revoke(lease))).isEqualTo(denied(true));
        assertThat(machine.query(new Query.Authenticated(APP, new Query.QueueEntry(lease))))
                .isInstanceOf(QueryResult.Denied.class);
        assertThat(apply(OPERATOR, new LeaseCommand.Revoke(lease))).isInstanceOf(Outcome.Ended.class);
    }

    @Test
    void transactionReleasesOnlyItsOwnUsersLock() {
        upgrade();
        limit();
        appHas(role("locks", "a/", Role.Permission.LOCK.bit));
        changes(Result.CREATED, new AccessCommand.PutUser("other", List.of("locks")));
        changes(Result.CREATED, new AccessCommand.PutToken(OTHER, "other"));
        Key job = Key.of("a/job");
        long fence = apply(APP, new LeaseCommand.Acquire(job, 1_000, 0, ByteBuffer.allocate(0)))
                .revision();
        Command release = new Command.Txn(List.of(), List.of(new TxnOperation.Unlock(job, fence)), List.of());

        assertThat(apply(OTHER, release)).isEqualTo(denied(true));
        assertThat(apply(APP, release)).isInstanceOf(Outcome.Transacted.class);
    }

    @Test
    void leaseAuthorizationCoversAllAttachedKeysWithoutReadingThemAll() {
        upgrade();
        limit();
        Role first = role("a", "a/", Role.Permission.WRITE.bit);
        Role last = role("c", "c/", Role.Permission.WRITE.bit);
        appHas(first, role("b", "a0", Role.Permission.WRITE.bit), last);
        long lease = apply(APP, new LeaseCommand.Grant(1_000)).revision();
        for (int i = 0; i < 200; i++) {
            for (String key : List.of("a/" + i, "a0", "c/" + i)) {
                apply(APP, new Command.WithLease(lease, 0, put(key, false)));
            }
        }
        long work = machine.work();
        assertThat(apply(APP, new LeaseCommand.KeepAlive(lease, 0))).isInstanceOf(Outcome.Granted.class);
        assertThat(machine.work() - work).isLessThan(10_000);
        appHas(first, last);
        assertThat(apply(APP, new LeaseCommand.KeepAlive(lease, 0))).isEqualTo(denied(true));
        assertThat(apply(APP, new LeaseCommand.Revoke(lease))).isEqualTo(denied(true));
        appHas();
        assertThat(apply(APP, new LeaseCommand.Grant(1_000))).isEqualTo(denied(true));
    }

    @Test
    void idempotencyKeysArePerUserAndKeysFromBeforeAnUpgradeStillDeduplicate() {
        Command anonymous = new Command.Idempotent(new IdempotencyKey("anonymous"), put("a/1", false));
        Outcome beforeAuthentication = apply(anonymous);
        limit();
        Command old = new Command.Idempotent(new IdempotencyKey("old"), put("a/1", false));
        Outcome beforeUpgrade = apply(APP, old);
        upgrade();
        assertThat(apply(APP, anonymous)).isEqualTo(beforeAuthentication);
        assertThat(apply(APP, old)).isEqualTo(beforeUpgrade);

        Command same = new Command.Idempotent(new IdempotencyKey("nightly"), new LeaseCommand.Grant(1_000));
        Outcome ofApp = apply(APP, same);
        assertThat(machine.lookupEarlierAttempt(CommandCodec.encode(new Command.Authenticated(OPERATOR, same)), 0))
                .isEqualTo(IdempotencyLookup.NONE);
        assertThat(apply(OPERATOR, same)).isInstanceOf(Outcome.Granted.class).isNotEqualTo(ofApp);
        changes(Result.CREATED, new AccessCommand.PutToken(OTHER, "app"));
        assertThat(apply(OTHER, same)).isEqualTo(ofApp);
        assertThat(machine.lookupEarlierAttempt(CommandCodec.encode(new Command.Authenticated(OTHER, same)), 0)
                        .outcome())
                .isEqualTo(ofApp);
    }
}
