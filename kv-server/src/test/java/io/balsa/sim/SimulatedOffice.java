package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.unless;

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
 * An operator who lets a guest in and shows him out again, and the guest, who keeps trying. Between an answer to the one and the next
 * request of his, the other must find what he was told everywhere, whatever becomes of the servers.
 */
final class SimulatedOffice {
    private static final String ROLE = "guest";
    private static final String PREFIX = "g/";
    private static final int KEYS = 3;

    /** The step that creates a guest's role. One step per key follows it. */
    private static final int FIRST_EDIT_STEP = 7;

    private final Simulation world;
    private final SplittableRandom random;
    private final SimulatedCaller operator;
    private final SimulatedCaller visitor;

    /** The operator's next request; a guest who was asked for in vain is given up: the request may take effect at any time. */
    private int step;

    private int guest = 1;
    /** Counts the requests that change what the guest may do. */
    private int changes;
    /** Null: nobody can tell. */
    private @Nullable Boolean mayAct;

    private int attempts;

    /** The last one that a guest was granted; 0: none. */
    private long lease;

    /** In some worlds. */
    static @Nullable SimulatedOffice of(Simulation world, long seed) {
        SplittableRandom random = new SplittableRandom(59 * seed);
        return random.nextInt(4) == 0 ? new SimulatedOffice(world, random) : null;
    }

    private SimulatedOffice(Simulation world, SplittableRandom random) {
        this.world = world;
        this.random = random;
        this.operator = new SimulatedCaller(world, "the operator", random);
        this.visitor = new SimulatedCaller(world, "a guest", random);
    }

    void start() {
        later(this::operate);
        later(this::visit);
    }

    private void later(Runnable next) {
        world.scheduler.in(1 + random.nextLong(Simulation.SECOND / 10), next);
    }

    private String user() {
        return "g" + guest;
    }

    private Credential token() {
        byte[] hash = new byte[Credential.HASH_BYTES];
        hash[0] = (byte) guest;
        hash[31] = 1;
        return Credential.ofToken(hash);
    }

    private void operate() {
        if (world.healed()) {
            return;
        }
        if (step >= 2 && usesEdits()) {
            edit();
            return;
        }
        switch (step) {
            case 0 ->
                ask(new AccessCommand.SetAuthEnabled(true, Credential.ofToken(new byte[Credential.HASH_BYTES])), 1);
            case 1 ->
                ask(
                        new AccessCommand.PutRole(new Role(
                                ROLE,
                                List.of(new Role.Grant(
                                        PREFIX.getBytes(StandardCharsets.UTF_8),
                                        Role.Permission.READ.bit | Role.Permission.WRITE.bit)),
                                Role.ClusterPermission.NOTHING)),
                        2);
            case 2 -> ask(new AccessCommand.PutUser(user(), List.of()), 3);
            case 3 -> ask(new AccessCommand.PutToken(token(), user()), 4);
            case 4 -> ask(new AccessCommand.PutUser(user(), List.of(ROLE)), 5);
            default -> {
                boolean forGood = random.nextInt(3) == 0;
                ask(
                        forGood ? new AccessCommand.DeleteUser(user()) : new AccessCommand.PutUser(user(), List.of()),
                        forGood ? 6 : 4);
            }
        }
    }

    private boolean usesEdits() {
        return world.allows(Feature.PASSWORDS) && (world.seed / 4 + guest) % 2 == 0;
    }

    /** Admits a guest with a password and a dedicated role that covers single keys, then locks the guest out in one of four ways. */
    private void edit() {
        String role = "role of:" + user();
        Password password = new Password(token(), new Password.Salt(guest, -guest, 1));
        switch (step) {
            case 2 -> ask(new AccessEdit.AddUser(user(), password), FIRST_EDIT_STEP);
            case 4 -> ask(new AccessEdit.SetUserRole(user(), role, true), 5);
            case 5 -> {
                switch (random.nextInt(5)) {
                    case 0 -> ask(new AccessEdit.RemoveRole(role), 6);
                    case 1 -> ask(new AccessEdit.SetPassword(user(), null), 6);
                    case 2 -> {
                        byte[] other = token().sharedBytes().clone();
                        other[31]++;
                        ask(
                                new AccessEdit.SetPassword(
                                        user(), new Password(Credential.ofToken(other), password.salt())),
                                6);
                    }
                    default -> ask(new AccessEdit.SetUserRole(user(), role, false), 4);
                }
            }
            case FIRST_EDIT_STEP -> ask(new AccessEdit.AddRole(role), step + 1);
            default -> {
                int key = step - FIRST_EDIT_STEP - 1;
                Role.Grant grant = new Role.Grant(
                        KeyRange.of(Key.of(PREFIX + key)), Role.Permission.READ.bit | Role.Permission.WRITE.bit);
                ask(new AccessEdit.SetGrant(role, grant, true), key + 1 < KEYS ? step + 1 : 4);
            }
        }
    }

    private void ask(AccessCommand command, int next) {
        changes++;
        mayAct = null;
        operator.write(
                command,
                outcome -> {
                    unless(outcome instanceof Outcome.AccessChanged, "RightsAreObeyed", "an operator got %s", outcome);
                    mayAct = next == 5 ? Boolean.TRUE : (next == 4 || next == 6) ? Boolean.FALSE : null;
                    step = next;
                    later(next == 6 ? this::welcomeAnother : this::operate);
                },
                () -> {
                    if (step >= 2) {
                        welcomeAnother();
                    } else {
                        later(this::operate);
                    }
                });
    }

    private void welcomeAnother() {
        guest++;
        changes++;
        mayAct = null;
        step = 2;
        later(this::operate);
    }

    private void visit() {
        if (world.healed()) {
            return;
        }
        int before = changes;
        Boolean expected = mayAct;
        Consumer<Boolean> answered = denied -> {
            if (expected != null && before == changes) {
                world.count((usesEdits() ? "guest with a password " : "guest ") + (expected ? "let in" : "refused"));
                unless(!denied.equals(expected), "RightsAreObeyed", "a guest who %s was %s", expected, denied);
            }
            later(this::visit);
        };
        Key key = world.known(Key.of(PREFIX + random.nextInt(KEYS)));
        if (world.allows(Feature.MIXED_VERSIONS) && random.nextBoolean()) {
            useLease(key);
        } else if (random.nextInt(3) == 0) {
            visitor.read(
                    new Query.Authenticated(token(), new Query.Get(key)),
                    result -> answered.accept(result instanceof QueryResult.Denied),
                    () -> later(this::visit));
        } else {
            ByteBuffer value = ByteBuffer.wrap(new byte[] {(byte) ++attempts}).asReadOnlyBuffer();
            Command put = new Command.Put(key, value, Precondition.NONE, random.nextBoolean());
            Command asked =
                    random.nextBoolean() ? put : new Command.Idempotent(new IdempotencyKey("g" + attempts), put);
            visitor.write(
                    new Command.Authenticated(token(), asked),
                    outcome -> answered.accept(outcome instanceof Outcome.Denied),
                    () -> later(this::visit));
        }
    }

    /** Guests share idempotency keys and keep using leases after losing their role. The model checks each outcome. */
    private void useLease(Key key) {
        Command command = switch (lease == 0 ? 0 : random.nextInt(5)) {
            case 0 ->
                new Command.Idempotent(new IdempotencyKey("lease" + random.nextInt(3)), new LeaseCommand.Grant(1_000));
            case 1 ->
                new Command.WithLease(lease, 0, new Command.Put(key, ByteBuffer.allocate(1), Precondition.NONE, false));
            case 2 -> new LeaseCommand.Revoke(lease);
            default -> new LeaseCommand.KeepAlive(lease, 0);
        };
        visitor.write(
                new Command.Authenticated(token(), command),
                outcome -> {
                    if (outcome instanceof Outcome.Granted granted) {
                        lease = granted.lease();
                    } else if (outcome instanceof Outcome.Denied) {
                        world.count("lease denied under version "
                                + world.committed.membership().commandVersion());
                    }
                    later(this::visit);
                },
                () -> later(this::visit));
    }
}
