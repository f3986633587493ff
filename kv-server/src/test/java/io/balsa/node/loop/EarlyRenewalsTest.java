package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Role;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
import io.balsa.node.RevisionListener;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Renews a lease behind each kind of unapplied entry. An early response must equal the applied outcome. */
final class EarlyRenewalsTest {
    private static final long TTL = 2_000;
    private static final Key LOCK = Key.of("own/lock");
    private static final Key OWN = Key.of("own/key");
    private static final Key FOREIGN = Key.of("foreign");
    private static final ByteBuffer VALUE = ByteBuffer.allocate(1).asReadOnlyBuffer();
    private static final Credential HOLDER = Credential.ofToken("h".repeat(32).getBytes(StandardCharsets.UTF_8));
    private static final Command ENABLE_AUTH = new AccessCommand.SetAuthEnabled(true, Credential.ofToken(new byte[32]));

    private final KvStateMachine machine = new KvStateMachine(new MemoryState());
    private final MemoryLog log = new MemoryLog();
    private boolean isStalled;
    private long millis;
    private final RaftLoop loop = TestLoop.of(
            machine,
            log,
            VoterRecorder.NONE,
            envelopes -> {},
            RevisionListener.NONE,
            Observer.NONE,
            () -> millis * 1_000_000,
            () -> 0,
            new TurnBudget(256, () -> isStalled ? 2 : 0, 2),
            new NodeId(1));

    @BeforeEach
    void elect() {
        while (machine.lastApplied() == 0) {
            loop.turn(List.of(RaftLoop::tick));
        }
    }

    /** Runs one turn to commit the command and one more, and returns the list that receives its outcome. */
    private List<Outcome> send(Command command) {
        List<Outcome> outcome = new ArrayList<>();
        loop.turn(List.of(node -> node.write(
                CommandCodec.encode(command), 1_000, result -> outcome.add(((WriteResult.Applied) result).outcome()))));
        loop.turn(List.of());
        return outcome;
    }

    private void drain() {
        isStalled = false;
        for (boolean more = true; more; ) {
            more = loop.turn(List.of());
        }
    }

    private Outcome apply(Command command) {
        List<Outcome> outcome = send(command);
        drain();
        return outcome.get(0);
    }

    private long grant(Command command) {
        return ((Outcome.Granted) apply(command)).lease();
    }

    private void leaveUnapplied(Command... commands) {
        isStalled = true;
        Stream.of(commands).forEach(this::send);
    }

    private void pass(long duration) {
        for (long end = millis + duration; millis < end; ) {
            millis += 100;
            loop.turn(List.of());
        }
    }

    private void assertEarly(Command renewal) {
        assertThat(send(renewal)).singleElement().isInstanceOf(Outcome.Granted.class);
        assertThat(machine.lastApplied()).isLessThan(log.last().index());
    }

    private void assertFails(Command renewal, Class<? extends Outcome> failure) {
        List<Outcome> outcome = send(renewal);
        drain();
        assertThat(outcome).singleElement().isInstanceOf(failure);
    }

    private static Command renewal(long lease) {
        return new LeaseCommand.KeepAlive(lease, 0);
    }

    private static Command put(Key key) {
        return new Command.Put(key, VALUE, Precondition.NONE, false);
    }

    private static Command txn(TxnOperation operation) {
        return new Command.Txn(List.of(), List.of(operation), List.of());
    }

    private static Command byHolder(Command command) {
        return new Command.Authenticated(HOLDER, command);
    }

    private static Command byOperator(Command command) {
        return new Command.Authenticated(Credential.SERVER, command);
    }

    /** Appends the membership, whose command version starts the corrected rules once it is applied. */
    private void logCommandVersion() {
        loop.turn(List.of(node -> node.change(
                new MembershipChange.RequireCommandVersion(CommandVersions.FLOOR),
                MembershipChange.ANY_REVISION,
                1_000,
                result -> {})));
        loop.turn(List.of());
    }

    private void enableAuth() {
        logCommandVersion();
        enableAuthUnderOldRules();
    }

    private void enableAuthUnderOldRules() {
        Role.Grant own = new Role.Grant("own/".getBytes(StandardCharsets.UTF_8), Role.Permission.WRITE.bit);
        apply(new AccessCommand.PutRole(new Role("own", List.of(own), Role.ClusterPermission.NOTHING)));
        apply(new AccessCommand.PutUser("holder", List.of("own")));
        apply(new AccessCommand.PutToken(HOLDER, "holder"));
        apply(ENABLE_AUTH);
    }

    @Test
    void combinedRenewalConfirmsOnlyWhatIsCertainAndPermitted() {
        enableAuth();
        long own = grant(byHolder(new LeaseCommand.Grant(TTL)));
        long revoked = grant(byHolder(new LeaseCommand.Grant(TTL)));
        long foreign = grant(byOperator(new LeaseCommand.Acquire(FOREIGN, TTL, 0, VALUE)));
        Command all = byHolder(new LeaseCommand.KeepAliveAll(List.of(revoked, foreign, own)));
        assertThat(((Outcome.Renewed) apply(all)).ttlMillis()).containsExactly(TTL, 0L, TTL);

        leaveUnapplied(byHolder(put(OWN)), byHolder(new LeaseCommand.Revoke(revoked)));
        assertThat(((Outcome.Renewed) send(all).get(0)).ttlMillis()).containsExactly(0L, 0L, TTL);
        assertThat(machine.lastApplied()).isLessThan(log.last().index());
    }

    @Test
    void leasesOfEveryKindOutliveABacklogOfManyTtls() {
        List<Command> renewals = List.of(
                renewal(grant(new LeaseCommand.Grant(TTL))),
                renewal(grant(new LeaseCommand.Acquire(LOCK, TTL, 0, VALUE))),
                renewal(apply(new LeaseCommand.Acquire(LOCK, TTL, 1, VALUE)).revision()),
                new LeaseCommand.KeepAlive(grant(new LeaseCommand.GrantEtcd(0, TTL)), 0, LeaseKind.ETCD));
        leaveUnapplied(new LeaseCommand.Revoke(grant(new LeaseCommand.Grant(TTL))), put(OWN));

        for (int i = 0; i < 5; i++) {
            pass(TTL);
            renewals.forEach(this::assertEarly);
        }

        drain();
        assertThat(renewals).map(this::apply).hasOnlyElementsOfType(Outcome.Granted.class);
    }

    @Test
    void renewalOvertakesAnExpiryThatIsPartlyApplied() {
        long large = grant(new LeaseCommand.Grant(1_900));
        IntStream.range(0, 50).forEach(i -> apply(new Command.WithLease(large, 0, put(Key.of("k" + i)))));
        long lease = grant(new LeaseCommand.Grant(2_500));
        pass(2_300);

        assertThat(machine.isApplying()).isTrue();
        assertEarly(renewal(lease));
    }

    @Test
    void expiredLeaseIsNotConfirmed() {
        long lease = grant(new LeaseCommand.Grant(TTL));
        leaveUnapplied();
        assertEarly(renewal(lease));
        pass(TTL + 100);

        assertFails(renewal(lease), Outcome.LeaseNotFound.class);
    }

    @Test
    void waiterThatAcquiredItsLockAndExpiredIsNotConfirmed() {
        long holder = grant(new LeaseCommand.Acquire(LOCK, TTL, 0, VALUE));
        long waiter = apply(new LeaseCommand.Acquire(LOCK, TTL, 60_000, VALUE)).revision();
        leaveUnapplied(new LeaseCommand.Revoke(holder));
        pass(TTL + 100);

        assertFails(renewal(waiter), Outcome.LeaseNotFound.class);
    }

    @Test
    void revokedLeaseIsNotConfirmed() {
        long lease = grant(new LeaseCommand.Acquire(LOCK, TTL, 0, VALUE));
        leaveUnapplied(new Command.Fenced(LOCK, lease, new LeaseCommand.Revoke(lease)));

        assertFails(renewal(lease), Outcome.LeaseNotFound.class);
    }

    @Test
    void renewalBehindAStepDownIsNotConfirmed() {
        var request = stepDownOfANewHolder();
        leaveUnapplied(request);

        assertFails(renewal(request.fence()), Outcome.SteppingDown.class);
    }

    @Test
    void renewalBehindATransactionThatReleasesItsLockIsNotConfirmed() {
        long lease = grant(new LeaseCommand.Acquire(LOCK, TTL, 0, VALUE));
        leaveUnapplied(new Command.Txn(List.of(), List.of(new TxnOperation.Unlock(LOCK, lease)), List.of()));

        assertFails(renewal(lease), Outcome.LeaseNotFound.class);
    }

    @Test
    void renewalAfterAnAppliedStepDownIsNotConfirmed() {
        var request = stepDownOfANewHolder();
        apply(request);
        leaveUnapplied(put(OWN));

        assertFails(renewal(request.fence()), Outcome.SteppingDown.class);
    }

    private LeaseCommand.StepDown stepDownOfANewHolder() {
        long lease = grant(new LeaseCommand.Acquire(LOCK, TTL, 0, VALUE));
        apply(new LeaseCommand.Acquire(LOCK, TTL, 1, VALUE));
        return new LeaseCommand.StepDown(LOCK, lease);
    }

    @Test
    void leaseThatEndsWithItsKeyIsNotConfirmed() {
        long lease = apply(new Command.WithLease(0, TTL, put(OWN))).revision();
        leaveUnapplied(put(OWN));

        assertFails(renewal(lease), Outcome.LeaseNotFound.class);
    }

    @Test
    void reusedIdempotencyKeyIsNotConfirmed() {
        long lease = grant(new LeaseCommand.Grant(TTL));
        IdempotencyKey id = new IdempotencyKey("id");
        leaveUnapplied(new Command.Idempotent(id, put(OWN)));

        assertFails(new Command.Idempotent(id, renewal(lease)), Outcome.IdempotencyKeyReused.class);
    }

    @Test
    void callerWithoutPermissionIsNotConfirmed() {
        enableAuth();
        long lease = grant(byOperator(new LeaseCommand.Acquire(LOCK, TTL, 0, VALUE)));
        leaveUnapplied();

        assertFails(byHolder(renewal(lease)), Outcome.Denied.class);
    }

    @Test
    void callerThatLosesItsRoleIsNotConfirmed() {
        enableAuth();
        long lease = grant(byHolder(new LeaseCommand.Grant(TTL)));
        leaveUnapplied(byOperator(new AccessCommand.PutUser("holder", List.of())));

        assertFails(byHolder(renewal(lease)), Outcome.Denied.class);
    }

    @Test
    void callerThatStricterRulesDenyIsNotConfirmed() {
        enableAuthUnderOldRules();
        long lease = grant(byHolder(new LeaseCommand.Grant(TTL)));
        apply(byOperator(new AccessCommand.PutUser("holder", List.of())));
        leaveUnapplied();
        logCommandVersion();

        assertFails(byHolder(renewal(lease)), Outcome.Denied.class);
    }

    @Test
    void leaseThatGetsAForeignKeyIsNotConfirmed() {
        enableAuth();
        long fence = grant(byOperator(new LeaseCommand.Acquire(LOCK, TTL, 0, VALUE)));
        List<LongFunction<Command>> attachments = List.of(
                lease -> new Command.WithLease(lease, 0, put(FOREIGN)),
                lease -> new Command.Idempotent(
                        new IdempotencyKey("id"),
                        new Command.Fenced(LOCK, fence, new Command.WithLease(lease, 0, put(FOREIGN)))),
                lease -> txn(new TxnOperation.Put(FOREIGN, VALUE, lease)),
                lease -> txn(new TxnOperation.Nested(
                        (Command.Txn) txn(new TxnOperation.Update(FOREIGN, VALUE, lease, false)))));
        for (LongFunction<Command> attachment : attachments) {
            long lease = grant(byHolder(new LeaseCommand.GrantEtcd(0, TTL)));
            Command renewal = byHolder(new LeaseCommand.KeepAlive(lease, 0, LeaseKind.ETCD));
            Command ownAttachment = byHolder(new Command.WithLease(lease, 0, put(OWN)));
            leaveUnapplied(ownAttachment);
            assertEarly(renewal);
            leaveUnapplied(byOperator(attachment.apply(lease)), ownAttachment);

            assertFails(renewal, Outcome.Denied.class);
        }
    }
}
