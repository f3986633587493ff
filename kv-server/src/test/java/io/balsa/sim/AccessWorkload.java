package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.Password;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Grants and revokes a user's access while that user keeps sending requests. Checks that every server enforces each
 * acknowledged change, despite faults.
 */
final class AccessWorkload {
    private static final String ROLE = "guest";
    private static final String PREFIX = "g/";
    private static final int KEYS = 3;

    /** The step that creates the user's role. One step per key follows it. */
    private static final int FIRST_EDIT_STEP = 7;

    /** Replaces step 0 in some runs, as the negative steps. */
    private static final List<AccessCommand> ROOT_SETUP = List.of(
            new AccessCommand.PutUser(Role.OPERATOR, List.of(Role.OPERATOR)),
            new AccessCommand.PutUser(AccessEdit.ROOT, List.of(Role.OPERATOR)),
            new AccessEdit.EnableWithoutOperator(1),
            new AccessEdit.RemoveOperator());

    private final Simulation simulation;
    private final SplittableRandom random;
    private final SimulatedCaller operator;
    private final SimulatedCaller client;

    /**
     * The operator's next step. If a change fails, the operator switches to a new user, because it may still be applied
     * later.
     */
    private int step;

    private int userNumber = 1;
    /** Counts permission changes, so that requests concurrent with one are not checked. */
    private int changes;
    /** Whether the user's requests must be allowed or denied; null if unknown. */
    private @Nullable Boolean expectsAccess;

    private int attempts;

    /** The last lease granted to any user, or 0. */
    private long lease;

    /** Returns the workload for a quarter of the seeds, and null for the others. */
    static @Nullable AccessWorkload of(Simulation simulation, long seed) {
        SplittableRandom random = new SplittableRandom(59 * seed);
        return random.nextInt(4) == 0 ? new AccessWorkload(simulation, random) : null;
    }

    private AccessWorkload(Simulation simulation, SplittableRandom random) {
        this.simulation = simulation;
        this.random = random;
        this.operator = new SimulatedCaller(simulation, "the operator", random);
        this.client = new SimulatedCaller(simulation, "a user", random);
    }

    void start() {
        step = hasNoOperatorUser() ? -ROOT_SETUP.size() : 0;
        later(this::operate);
        later(this::attemptAccess);
    }

    private void later(Runnable next) {
        simulation.scheduler.in(1 + random.nextLong(Simulation.SECOND / 10), next);
    }

    private String user() {
        return "g" + userNumber;
    }

    private Credential token() {
        byte[] hash = new byte[Credential.HASH_BYTES];
        hash[0] = (byte) userNumber;
        hash[31] = 1;
        return Credential.ofToken(hash);
    }

    private void operate() {
        if (simulation.healed()) {
            return;
        }
        if (step < 0) {
            changeAccess(ROOT_SETUP.get(ROOT_SETUP.size() + step), step == -1 ? 1 : step + 1);
            return;
        }
        if (step >= 2 && usesEdits()) {
            edit();
            return;
        }
        switch (step) {
            case 0 ->
                changeAccess(
                        new AccessCommand.SetAuthEnabled(true, Credential.ofToken(new byte[Credential.HASH_BYTES])), 1);
            case 1 ->
                changeAccess(
                        new AccessCommand.PutRole(new Role(
                                ROLE,
                                List.of(new Role.Grant(
                                        PREFIX.getBytes(StandardCharsets.UTF_8),
                                        Role.Permission.READ.bit | Role.Permission.WRITE.bit)),
                                Role.ClusterPermission.NOTHING)),
                        2);
            case 2 -> changeAccess(new AccessCommand.PutUser(user(), List.of()), 3);
            case 3 -> changeAccess(new AccessCommand.PutToken(token(), user()), 4);
            case 4 -> changeAccess(new AccessCommand.PutUser(user(), List.of(ROLE)), 5);
            default -> {
                boolean deletesUser = random.nextInt(3) == 0;
                changeAccess(
                        deletesUser
                                ? new AccessCommand.DeleteUser(user())
                                : new AccessCommand.PutUser(user(), List.of()),
                        deletesUser ? 6 : 4);
            }
        }
    }

    private boolean hasNoOperatorUser() {
        return simulation.allows(Feature.NO_OPERATOR_USER) && simulation.seed % 5 < 2;
    }

    private boolean usesEdits() {
        return simulation.allows(Feature.PASSWORDS) && (simulation.seed / 4 + userNumber) % 2 == 0;
    }

    /**
     * Creates a user with a password and a dedicated role that covers single keys, then revokes access in one of four
     * ways.
     */
    private void edit() {
        String role = "role of:" + user();
        Password password = new Password(token(), new Password.Salt(userNumber, -userNumber, 1));
        switch (step) {
            case 2 -> changeAccess(new AccessEdit.AddUser(user(), password), FIRST_EDIT_STEP);
            case 4 -> changeAccess(new AccessEdit.SetUserRole(user(), role, true), 5);
            case 5 -> {
                switch (random.nextInt(5)) {
                    case 0 -> changeAccess(new AccessEdit.RemoveRole(role), 6);
                    case 1 -> changeAccess(new AccessEdit.SetPassword(user(), null), 6);
                    case 2 -> {
                        byte[] other = token().sharedBytes().clone();
                        other[31]++;
                        changeAccess(
                                new AccessEdit.SetPassword(
                                        user(), new Password(Credential.ofToken(other), password.salt())),
                                6);
                    }
                    default -> changeAccess(new AccessEdit.SetUserRole(user(), role, false), 4);
                }
            }
            case FIRST_EDIT_STEP -> changeAccess(new AccessEdit.AddRole(role), step + 1);
            default -> {
                int key = step - FIRST_EDIT_STEP - 1;
                Role.Grant grant = new Role.Grant(
                        KeyRange.of(Key.of(PREFIX + key)), Role.Permission.READ.bit | Role.Permission.WRITE.bit);
                AccessEdit edit = hasNoOperatorUser()
                        ? new AccessEdit.SetGrantKeepingLock(role, grant)
                        : new AccessEdit.SetGrant(role, grant, true);
                changeAccess(edit, key + 1 < KEYS ? step + 1 : 4);
            }
        }
    }

    private void changeAccess(AccessCommand command, int next) {
        changes++;
        expectsAccess = null;
        operator.write(
                command,
                outcome -> {
                    require(
                            outcome instanceof Outcome.AccessChanged,
                            "PermissionsAreEnforced",
                            "an access change failed: %s",
                            outcome);
                    if (command instanceof AccessEdit.RemoveOperator) {
                        simulation.count("operator user removed");
                    }
                    expectsAccess = next == 5 ? Boolean.TRUE : (next == 4 || next == 6) ? Boolean.FALSE : null;
                    step = next;
                    later(next == 6 ? this::startNextUser : this::operate);
                },
                () -> {
                    if (step >= 2) {
                        startNextUser();
                    } else {
                        later(this::operate);
                    }
                });
    }

    private void startNextUser() {
        userNumber++;
        changes++;
        expectsAccess = null;
        step = 2;
        later(this::operate);
    }

    private void attemptAccess() {
        if (simulation.healed()) {
            return;
        }
        int before = changes;
        Boolean expected = expectsAccess;
        Consumer<Boolean> checkResponse = denied -> {
            if (expected != null && before == changes) {
                simulation.count((usesEdits() ? "user with a password " : "user ") + (expected ? "allowed" : "denied"));
                require(
                        !denied.equals(expected),
                        "PermissionsAreEnforced",
                        "expected allowed=%s, but got denied=%s",
                        expected,
                        denied);
            }
            later(this::attemptAccess);
        };
        Key key = simulation.registerKey(Key.of(PREFIX + random.nextInt(KEYS)));
        if (simulation.allows(Feature.LEASE_ACCESS) && random.nextBoolean()) {
            useLease(key);
        } else if (random.nextInt(3) == 0) {
            client.read(
                    new Query.Authenticated(token(), new Query.Get(key)),
                    result -> checkResponse.accept(result instanceof QueryResult.Denied),
                    () -> later(this::attemptAccess));
        } else {
            ByteBuffer value = ByteBuffer.wrap(new byte[] {(byte) ++attempts}).asReadOnlyBuffer();
            Command put = new Command.Put(key, value, Precondition.NONE, random.nextBoolean());
            Command command =
                    random.nextBoolean() ? put : new Command.Idempotent(new IdempotencyKey("g" + attempts), put);
            client.write(
                    new Command.Authenticated(token(), command),
                    outcome -> checkResponse.accept(outcome instanceof Outcome.Denied),
                    () -> later(this::attemptAccess));
        }
    }

    /** Users share idempotency keys and keep using leases after losing their role. The model checks each outcome. */
    private void useLease(Key key) {
        Command command = switch (lease == 0 ? 0 : random.nextInt(5)) {
            case 0 ->
                new Command.Idempotent(new IdempotencyKey("lease" + random.nextInt(3)), new LeaseCommand.Grant(1_000));
            case 1 ->
                new Command.WithLease(lease, 0, new Command.Put(key, ByteBuffer.allocate(1), Precondition.NONE, false));
            case 2 -> new LeaseCommand.Revoke(lease);
            default ->
                simulation.allows(Feature.COMBINED_RENEWALS) && random.nextBoolean()
                        ? new LeaseCommand.KeepAliveAll(List.of(lease - 1, lease, lease + 1))
                        : new LeaseCommand.KeepAlive(lease, 0);
        };
        client.write(
                new Command.Authenticated(token(), command),
                outcome -> {
                    if (outcome instanceof Outcome.Granted granted) {
                        lease = granted.lease();
                    } else if (outcome instanceof Outcome.Denied) {
                        simulation.count("lease denied");
                    }
                    later(this::attemptAccess);
                },
                () -> later(this::attemptAccess));
    }
}
