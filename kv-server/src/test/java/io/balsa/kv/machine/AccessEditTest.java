package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Outcome.AccessChanged.Result;
import io.balsa.kv.Password;
import io.balsa.kv.Precondition;
import io.balsa.kv.Role;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AccessEditTest {
    private static final Password PASSWORD =
            new Password(Credential.ofToken(new byte[32]), new Password.Salt(1, -2, 3));
    private static final Key LONGEST = Key.of("k".repeat(Key.SHORT_BYTES_MAX));
    private static final Role.Grant EXACT = new Role.Grant(KeyRange.of(LONGEST), Role.Permission.WRITE.bit);

    private final MemoryState state = new MemoryState();
    private final KvStateMachine machine = new KvStateMachine(state);

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private Result change(AccessCommand command) {
        return ((Outcome.AccessChanged) apply(new Command.Authenticated(Credential.ofCertificate("root"), command)))
                .result();
    }

    private static List<AccessEdit> setup() {
        return List.of(
                new AccessEdit.AddUser("root", null),
                new AccessEdit.SetUserRole("root", "root", true),
                new AccessEdit.EnableForRoot(),
                new AccessEdit.AddUser("a:b", null),
                new AccessEdit.SetPassword("a:b", PASSWORD),
                new AccessEdit.AddRole("r"),
                new AccessEdit.SetGrant("r", EXACT, true),
                new AccessEdit.SetUserRole("a:b", "r", true));
    }

    @Test
    void editsAndTheirNamesAndGrantsNeedVersion7() throws MalformedCommandException {
        List<Command> commands = new ArrayList<>(setup());
        commands.addAll(List.of(
                new AccessEdit.RemoveRole("r"),
                new AccessEdit.SetGrant("r".repeat(64), EXACT, false),
                new AccessCommand.PutUser("a b", List.of()),
                new AccessCommand.PutUser("a", List.of("r:")),
                new AccessCommand.DeleteUser("a:"),
                new AccessCommand.DeleteRole("r:"),
                new AccessCommand.PutToken(PASSWORD.token(), "a:"),
                new AccessCommand.PutRole(new Role("r", List.of(EXACT), Role.ClusterPermission.NOTHING)),
                new Command.Authenticated(Credential.ofCertificate("a:b"), new AccessCommand.DeleteToken(1))));
        for (Command command : commands) {
            ByteBuffer encoded = CommandCodec.encode(command);
            assertThat(CommandCodec.version(encoded)).as("%s", command).isEqualTo(7);
            assertThat(CommandCodec.decode(encoded)).isEqualTo(command);
        }
        assertThat(CommandCodec.version(CommandCodec.withCaller(
                        Credential.ofCertificate("a:b"), CommandCodec.encode(new AccessCommand.DeleteToken(1)))))
                .isEqualTo(7);
    }

    @Test
    void editsAreStored() {
        setup().forEach(this::change);
        Access reloaded = new KvStateMachine(state).access();
        assertThat(reloaded.isAuthEnabled()).isTrue();
        assertThat(reloaded.passwordOf("a:b")).isEqualTo(PASSWORD);
        assertThat(reloaded.rangesOf("a:b", Role.Permission.WRITE)).containsExactly(EXACT.keys());

        assertThat(change(new AccessEdit.RemoveRole("r"))).isEqualTo(Result.DELETED);
        assertThat(new KvStateMachine(state).access().users())
                .containsEntry("a:b", List.of())
                .isEqualTo(machine.access().users());
    }

    @Test
    void dataOfCommandVersion7IsMarkedInTheState() {
        setup().subList(0, 3).forEach(this::change);
        assertThat(state.get(Tables.VERSION_7_DATA)).isNull();
        for (Command command : List.of(
                new AccessEdit.AddUser("app", PASSWORD),
                new AccessCommand.PutUser("a:b", List.of()),
                new AccessEdit.AddRole("a b"),
                new AccessCommand.PutRole(new Role("r", List.of(EXACT), Role.ClusterPermission.NOTHING)))) {
            MemoryState fresh = new MemoryState();
            var _ = new KvStateMachine(fresh).apply(1, CommandCodec.encode(command));
            assertThat(fresh.get(Tables.VERSION_7_DATA)).as("%s", command).isNotNull();
        }
    }

    @Test
    void authenticationNeedsARootUserWhoCanOperate() {
        assertThat(change(new AccessEdit.EnableForRoot())).isEqualTo(Result.NO_SUCH_USER);
        change(new AccessCommand.PutRole(new Role("root", List.of(), Role.ClusterPermission.VIEW)));
        change(new AccessCommand.PutUser("root", List.of("root")));
        assertThat(change(new AccessEdit.EnableForRoot())).isEqualTo(Result.NO_SUCH_ROLE);
        assertThat(machine.access().isAuthEnabled()).isFalse();
    }

    @Test
    void withoutTheOperatorUserOnlyTheServerHasItsPermissions() {
        setup().subList(0, 2).forEach(this::change);
        change(new AccessEdit.EnableWithoutOperator(7));
        Command put = new Command.Put(LONGEST, ByteBuffer.allocate(0), Precondition.NONE, false);
        assertThat(apply(new Command.Authenticated(Credential.ofCertificate("operator"), put)))
                .isInstanceOf(Outcome.Denied.class);
        assertThat(apply(new Command.Authenticated(Credential.SERVER, put))).isInstanceOf(Outcome.Written.class);
        assertThat(new KvStateMachine(state).access().sessionEpoch()).isEqualTo(7);
    }

    @Test
    void operatorCanBeRemovedOnlyWhileItHasNoToken() {
        setup().subList(0, 3).forEach(this::change);
        assertThat(change(new AccessEdit.RemoveOperator())).isEqualTo(Result.DELETED);
        assertThat(change(new AccessCommand.PutToken(PASSWORD.token(), "operator")))
                .isEqualTo(Result.CREATED);
        assertThat(change(new AccessEdit.RemoveOperator())).isEqualTo(Result.OPERATOR_STAYS);
    }

    @Test
    void limitsOnRolesAndGrantsApply() {
        setup().forEach(this::change);
        for (int i = 1; i <= Role.GRANTS_MAX; i++) {
            assertThat(change(new AccessEdit.SetGrant("r", new Role.Grant(new byte[] {(byte) i}, 1), true)))
                    .isEqualTo(i < Role.GRANTS_MAX ? Result.REPLACED : Result.FULL);
            change(new AccessEdit.AddRole("r" + i));
            assertThat(change(new AccessEdit.SetUserRole("a:b", "r" + i, true)))
                    .isEqualTo(i < AccessCommand.ROLES_PER_USER_MAX ? Result.REPLACED : Result.FULL);
        }
    }

    @Test
    void exactGrantOnTheLongestKeyAllowsRevokingItsLease() {
        var _ = machine.applyMembership(1, ByteBuffer.allocate(1), CommandVersions.ACCESS_EDITS);
        setup().forEach(this::change);
        apply(new Command.Authenticated(PASSWORD.token(), new LeaseCommand.GrantEtcd(5, 60_000)));
        Command.Put put = new Command.Put(LONGEST, ByteBuffer.allocate(0), Precondition.NONE, false);
        assertThat(apply(new Command.Authenticated(PASSWORD.token(), new Command.WithLease(5, 0, put))))
                .isInstanceOf(Outcome.Written.class);
        assertThat(apply(new Command.Authenticated(PASSWORD.token(), new LeaseCommand.Revoke(5, LeaseKind.ETCD))))
                .isNotInstanceOf(Outcome.Denied.class);
    }
}
