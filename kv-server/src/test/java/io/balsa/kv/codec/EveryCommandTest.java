package io.balsa.kv.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Password;
import io.balsa.kv.Precondition;
import io.balsa.kv.RangeRead;
import io.balsa.kv.Role;
import io.balsa.kv.TokenDetails;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.WriteId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks a sample of every permitted subclass of {@link Command} and of its parts. */
class EveryCommandTest {
    private static final Key KEY = Key.of("key");
    private static final KeyRange RANGE = KeyRange.ofPrefix(new byte[] {'k'});
    private static final ByteBuffer VALUE = ByteBuffer.wrap(new byte[] {1, 2});
    private static final Credential TOKEN = Credential.ofToken(new byte[Credential.HASH_BYTES]);
    private static final Password PASSWORD = new Password(TOKEN, new Password.Salt(1, 2, 3));
    private static final Role.Grant GRANT = new Role.Grant(RANGE, Role.Permission.ALL);
    private static final Command PUT = new Command.Put(KEY, VALUE, Precondition.NONE, true);
    private static final Command DELETE = new Command.Delete(KEY, Precondition.NONE, true);

    private static final List<Command> COMMANDS = List.of(
            PUT,
            DELETE,
            new Command.DeleteRange(RANGE, 5),
            new Command.Idempotent(new IdempotencyKey("id"), DELETE),
            new Command.Sequenced(new WriteId(new UUID(1, 2), 3, 4), DELETE),
            txn(new TxnOperation.Delete(KEY)),
            new Command.Append(KEY, VALUE),
            new Command.Fenced(KEY, 7, DELETE),
            new Command.WithLease(7, 0, PUT),
            new Command.Authenticated(TOKEN, DELETE),
            new LeaseCommand.Grant(1_000),
            new LeaseCommand.GrantEtcd(-7, 1_000),
            new LeaseCommand.KeepAlive(7, 10),
            new LeaseCommand.KeepAliveAll(List.of(7L, -8L)),
            new LeaseCommand.Revoke(7),
            new LeaseCommand.StepDown(KEY, 7),
            new LeaseCommand.Acquire(KEY, 1_000, 10, VALUE),
            new LeaseCommand.Elapsed(10),
            new AccessCommand.SetAuthEnabled(true, TOKEN),
            new AccessCommand.PutRole(new Role("role", List.of(GRANT), Role.ClusterPermission.VIEW)),
            new AccessCommand.DeleteRole("role"),
            new AccessCommand.PutUser("user", List.of("role")),
            new AccessCommand.DeleteUser("user"),
            new AccessCommand.PutToken(TOKEN, "user", new TokenDetails("label", 1, 2)),
            new AccessCommand.DeleteToken(7),
            new AccessEdit.AddUser("user", PASSWORD),
            new AccessEdit.SetPassword("user", PASSWORD),
            new AccessEdit.SetUserRole("user", "role", true),
            new AccessEdit.AddRole("role"),
            new AccessEdit.RemoveRole("role"),
            new AccessEdit.SetGrant("role", GRANT, true),
            new AccessEdit.EnableForRoot(),
            new AccessEdit.EnableWithoutOperator(7),
            new AccessEdit.RemoveOperator(),
            new AccessEdit.SetGrantKeepingLock("role", GRANT),
            new HistoryCommand.Enable(10, 1_000),
            new HistoryCommand.EnableForEtcd(),
            new HistoryCommand.AdvanceForEtcd(),
            new HistoryCommand.Advance(9),
            new HistoryCommand.Freeze(),
            new HistoryCommand.Stamp(10),
            new HistoryCommand.Disable(),
            new HistoryCommand.Compact(7),
            new HistoryCommand.Trim(10));

    @Test
    void everyCommandRoundTrips() throws MalformedCommandException {
        for (Command command : covering(Command.class, COMMANDS)) {
            assertRoundTrips(command);
        }
    }

    @Test
    void everyTransactionOperationRoundTrips() throws MalformedCommandException {
        List<TxnOperation> samples = List.of(
                new TxnOperation.Put(KEY, VALUE, 7),
                new TxnOperation.Delete(KEY),
                new TxnOperation.Get(KEY),
                new TxnOperation.Increment(KEY, -1),
                new TxnOperation.Update(KEY, VALUE, 7L, true),
                new TxnOperation.GetRange(new RangeRead(RANGE, 0, RangeRead.Content.KEYS)),
                new TxnOperation.DeleteRange(RANGE, true),
                new TxnOperation.Unlock(KEY, 7),
                new TxnOperation.Append(new Command.Append(KEY, VALUE), 0, 1_000, true),
                new TxnOperation.Nested(txn(new TxnOperation.Get(KEY))));
        for (TxnOperation operation : covering(TxnOperation.class, samples)) {
            assertRoundTrips(txn(operation));
        }
    }

    @Test
    void everyTransactionConditionRoundTrips() throws MalformedCommandException {
        List<TxnCondition> samples = List.of(
                new TxnCondition.CompareNumber(RANGE, TxnCondition.Target.LEASE, TxnCondition.Relation.LESS, 7),
                new TxnCondition.CompareValue(RANGE, TxnCondition.Relation.GREATER, VALUE),
                new TxnCondition.FieldIs(KEY, TxnCondition.Field.VERSION, 7),
                new TxnCondition.ValueIs(KEY, VALUE),
                new TxnCondition.CompareCount(RANGE, TxnCondition.Relation.LESS, 7, VALUE),
                new TxnCondition.HolderIs(KEY, 7),
                new TxnCondition.QueueValuesAre(KEY, 7, VALUE),
                new TxnCondition.Exists(KEY, true));
        for (TxnCondition condition : covering(TxnCondition.class, samples)) {
            assertRoundTrips(new Command.Txn(List.of(condition), List.of(), List.of()));
        }
    }

    @Test
    void everyPreconditionRoundTrips() throws MalformedCommandException {
        List<Precondition> samples =
                List.of(Precondition.NONE, Precondition.ABSENT, Precondition.PRESENT, new Precondition.ModRevision(7));
        for (Precondition precondition : covering(Precondition.class, samples)) {
            assertRoundTrips(new Command.Put(KEY, VALUE, precondition, false));
        }
    }

    @Test
    void onlyTheLeadersOwnCommandsNeedNoCaller() {
        assertThat(namesOf(Command::isProposedByLeader))
                .containsExactly("KeepAlive", "Elapsed", "EnableForEtcd", "AdvanceForEtcd", "Freeze", "Stamp", "Trim");
        assertThat(new LeaseCommand.KeepAlive(7, 0, LeaseKind.ETCD).isProposedByLeader())
                .isFalse();
    }

    @Test
    void deletesAreRecognizedInsideWrappers() {
        assertThat(namesOf(Command::mayDeleteKeys))
                .containsExactly(
                        "Delete", "DeleteRange", "Idempotent", "Sequenced", "Txn", "Fenced", "Authenticated", "Revoke");
        assertThat(new Command.Authenticated(TOKEN, txn(new TxnOperation.Get(KEY))).mayDeleteKeys())
                .isFalse();
    }

    private static List<String> namesOf(Predicate<Command> property) {
        return COMMANDS.stream()
                .filter(property)
                .map(command -> command.getClass().getSimpleName())
                .toList();
    }

    private static Command.Txn txn(TxnOperation operation) {
        return new Command.Txn(List.of(), List.of(operation), List.of());
    }

    private static void assertRoundTrips(Command command) throws MalformedCommandException {
        assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
    }

    /** Returns the samples, after checking that every implementation of the sealed type has one. */
    private static <T> List<T> covering(Class<T> type, List<T> samples) {
        assertThat(samples.stream().map(sample -> sample.getClass().getName()))
                .containsAll(implementations(type).toList());
        return samples;
    }

    private static Stream<String> implementations(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(EveryCommandTest::implementations)
                : Stream.of(type.getName());
    }
}
