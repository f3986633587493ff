package io.balsa.kv;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Generates random commands from a few users, mixed with changes to users, roles and tokens. */
public final class RandomCallers {
    private static final String[] NAMES = {"ann", "root", "operator"};
    private static final String[] ROLES = {"r0", "r: 1", "root"};

    private final Random random;
    private final RandomCommands commands;
    private Command retried = new LeaseCommand.Grant(1_000);

    public RandomCallers(Random random) {
        this.random = random;
        this.commands = new RandomCommands(random);
    }

    public Command next(long revision) {
        int kind = random.nextInt(20);
        if (kind == 0) {
            return request(revision); // Unauthenticated.
        }
        Command command = kind < 6 ? accessCommand() : kind < 10 ? edit() : request(revision);
        return new Command.Authenticated(kind % 2 == 0 ? Credential.SERVER : caller(), command);
    }

    private Command request(long revision) {
        Command next = switch (random.nextInt(6)) {
            case 0 -> retried;
            case 1 -> commands.leaseCommand(revision);
            case 2 -> commands.nearLeaseLimits(revision);
            default -> commands.next(revision);
        };
        retried = next instanceof Command.Idempotent ? next : retried;
        return next;
    }

    private TokenDetails details() {
        return random.nextBoolean()
                ? TokenDetails.NONE
                : new TokenDetails("é".repeat(random.nextInt(33)), random.nextLong(), random.nextLong());
    }

    private Credential caller() {
        return switch (random.nextInt(8)) {
            case 0 -> Credential.ANONYMOUS;
            case 1, 2, 3 -> Credential.ofCertificate(name());
            default -> token();
        };
    }

    private Credential token() {
        byte[] hash = new byte[Credential.HASH_BYTES];
        hash[random.nextBoolean() ? 0 : 31] = (byte) random.nextInt(4); // Some tokens share an ID.
        return Credential.ofToken(hash);
    }

    private String name() {
        return NAMES[random.nextInt(NAMES.length)];
    }

    private String role() {
        return random.nextInt(8) == 0 ? Role.OPERATOR : ROLES[random.nextInt(ROLES.length)];
    }

    private AccessEdit edit() {
        return switch (random.nextInt(16)) {
            case 0 -> new AccessEdit.AddUser(name(), password());
            case 1, 2 -> new AccessEdit.SetPassword(name(), password());
            case 3, 4, 5 -> new AccessEdit.SetUserRole(name(), role(), random.nextInt(3) > 0);
            case 6 -> new AccessEdit.AddRole(role());
            case 7 -> new AccessEdit.RemoveRole(role());
            case 8 -> new AccessEdit.EnableForRoot();
            case 9, 10 -> new AccessEdit.EnableWithoutOperator(1 + random.nextInt(Access.SESSION_EPOCH_MAX));
            case 11 -> new AccessEdit.RemoveOperator();
            case 12 -> new AccessEdit.SetGrantKeepingLock(role(), grant());
            default -> new AccessEdit.SetGrant(role(), grant(), random.nextInt(3) > 0);
        };
    }

    private @Nullable Password password() {
        return random.nextInt(4) == 0
                ? null
                : new Password(token(), new Password.Salt(random.nextLong(), random.nextLong(), 1 + random.nextInt(9)));
    }

    private AccessCommand accessCommand() {
        return switch (random.nextInt(12)) {
            case 0 ->
                new AccessCommand.SetAuthEnabled(
                        random.nextInt(5) > 0, random.nextInt(4) == 0 ? caller() : token(), details());
            case 1 -> new AccessCommand.DeleteRole(role());
            case 2 -> new AccessCommand.DeleteUser(name());
            case 3 -> new AccessCommand.DeleteToken(token().id());
            case 4, 5 -> new AccessCommand.PutToken(token(), name(), details());
            case 6, 7, 8 -> new AccessCommand.PutUser(name(), roles());
            default ->
                new AccessCommand.PutRole(new Role(
                        role(),
                        grants(),
                        List.of(Role.ClusterPermission.values()).get(random.nextInt(4))));
        };
    }

    private List<String> roles() {
        List<String> roles = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            roles.add(role());
        }
        return roles;
    }

    private List<Role.Grant> grants() {
        List<Role.Grant> grants = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            grants.add(grant());
        }
        return grants;
    }

    private Role.Grant grant() {
        int permissions = 1 + random.nextInt(Role.Permission.ALL);
        if (random.nextInt(4) == 0) {
            Key key = commands.key();
            return new Role.Grant(KeyRange.of(key.isLong() ? Key.of("n0") : key), permissions);
        }
        byte[] prefix = commands.range().start();
        byte[] all = random.nextInt(3) == 0 ? "lock".getBytes(StandardCharsets.UTF_8) : new byte[0];
        boolean isLong = random.nextBoolean() && prefix.length <= Key.SHORT_BYTES_MAX;
        return new Role.Grant(isLong ? prefix : all, permissions);
    }
}
