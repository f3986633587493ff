package io.balsa.kv.machine;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.Outcome.AccessChanged.Result;
import io.balsa.kv.Password;
import io.balsa.kv.Role;
import io.balsa.kv.State;
import io.balsa.kv.codec.AccessCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies access commands. Stores users, roles and tokens in the state and caches them as an {@link Access}. Call
 * {@link #reload} first. Owned by the state machine's thread, but any thread may call {@link #current()}.
 */
final class AccessTable {
    private final Records records;
    private final State state;
    private final Revision revision;
    private final VersionRules rules;
    private Access current = Access.OFF;

    /**
     * The users, roles and tokens after the last complete command, for other threads, which must not see intermediate
     * steps.
     */
    private volatile Access published = Access.OFF;

    AccessTable(Records records, State state, Revision revision, VersionRules rules) {
        this.records = records;
        this.state = state;
        this.revision = revision;
        this.rules = rules;
    }

    Access current() {
        return published;
    }

    /** Rebuilds the cached users, roles and tokens from the state. */
    void reload() {
        Map<String, Role> roles = new TreeMap<>();
        Map<String, List<String>> users = new TreeMap<>();
        Map<Credential, Access.Token> tokens = new TreeMap<>();
        state.scan(Tables.accessFrom(), Tables.accessTo(), false, (key, record) -> {
            byte[] name = Arrays.copyOfRange(key, 2, key.length);
            switch (key[1]) {
                case Tables.ROLE -> roles.put(text(name), role(text(name), record));
                case Tables.USER -> users.put(text(name), List.copyOf(AccessCodec.readNames(ByteBuffer.wrap(record))));
                default -> tokens.put(Credential.ofToken(name), AccessCodec.readToken(record));
            }
            return true;
        });
        byte[] on = records.get(Tables.ACCESS_ON);
        current = Access.of(on != null, roles, users, tokens)
                .withSessionEpoch(on == null || on.length == 0 ? 0 : (int) Tables.number(on, 0));
        publish();
    }

    private void publish() {
        // Before command version 5, the state does not record that authentication was on and then turned off. That is
        // inferred from the existence of the operator user, which is created when authentication is turned on.
        boolean turnedOff = rules.corrected()
                ? records.get(Tables.ACCESS_TURNED_OFF) != null
                : !current.isAuthEnabled() && current.users().containsKey(Role.OPERATOR);
        current = current.withAuthEnabled(current.isAuthEnabled(), turnedOff);
        published = current;
    }

    /**
     * Writes the record that marks authentication as explicitly turned off, if it is. Before command version 5, this
     * record did not exist and the fact was inferred from other state.
     */
    void migrate() {
        if (current.isTurnedOff()) {
            records.put(Tables.ACCESS_TURNED_OFF, new byte[0]);
        }
    }

    private static Role role(String name, byte[] record) {
        try {
            return AccessCodec.readRole(name, ByteBuffer.wrap(record));
        } catch (MalformedCommandException broken) {
            throw new AssertionError("a stored role is corrupt", broken);
        }
    }

    private static String text(byte[] ascii) {
        return new String(ascii, StandardCharsets.US_ASCII);
    }

    private static byte[] bytes(String ascii) {
        return ascii.getBytes(StandardCharsets.US_ASCII);
    }

    Outcome apply(AccessCommand command) {
        Result result = switch (command) {
            case AccessCommand.SetAuthEnabled set -> setAuthEnabled(set);
            case AccessCommand.PutRole(Role role) -> putRole(role);
            case AccessCommand.DeleteRole(String name) -> deleteRole(name);
            case AccessCommand.PutUser(String name, List<String> roles) -> putUser(name, roles);
            case AccessCommand.DeleteUser(String name) ->
                name.equals(Role.OPERATOR) ? Result.OPERATOR_STAYS : deleteUser(name);
            case AccessCommand.PutToken put -> putToken(put);
            case AccessCommand.DeleteToken(long id) -> deleteToken(id);
            case AccessEdit edit -> edit(edit);
        };
        publish();
        return new Outcome.AccessChanged(revision.last(), result);
    }

    private Result setAuthEnabled(AccessCommand.SetAuthEnabled command) {
        if (command.on() == current.isAuthEnabled()) {
            return Result.NOTHING;
        }
        if (command.on()) {
            if (command.token().kind != Credential.Kind.TOKEN) {
                // Without a token, the operator would be locked out.
                return Result.NO_SUCH_USER;
            }
            if (isRevoked(command.token())) {
                return Result.REVOKED;
            }
            enableWithOperator();
            writeToken(command.token(), new Access.Token(Role.OPERATOR, command.details()));
        } else {
            records.remove(Tables.ACCESS_ON);
            if (rules.corrected()) {
                records.put(Tables.ACCESS_TURNED_OFF, new byte[0]);
            }
        }
        current = current.withAuthEnabled(command.on(), !command.on());
        return Result.REPLACED;
    }

    private void enableWithOperator() {
        writeOperator();
        enable(0);
    }

    private void writeOperator() {
        writeUser(Role.OPERATOR, List.of(Role.OPERATOR));
    }

    private void enable(int sessionEpoch) {
        dropTokensOf(Role.OPERATOR);
        if (rules.corrected()) {
            records.remove(Tables.ACCESS_TURNED_OFF);
        }
        records.put(Tables.ACCESS_ON, sessionEpoch == 0 ? new byte[0] : Tables.numbers(sessionEpoch));
        current = current.withAuthEnabled(true, false).withSessionEpoch(sessionEpoch);
    }

    private Result putRole(Role role) {
        if (role.name().equals(Role.OPERATOR)) {
            return Result.OPERATOR_STAYS;
        }
        boolean isNew = !current.roles().containsKey(role.name());
        if (isNew && current.roles().size() >= AccessCommand.ROLES_MAX) {
            return Result.FULL;
        }
        markIfVersion7(role.version());
        records.put(Tables.accessRecord(Tables.ROLE, bytes(role.name())), AccessCodec.record(role));
        current = current.withRole(role.name(), role);
        return isNew ? Result.CREATED : Result.REPLACED;
    }

    private Result deleteRole(String name) {
        if (name.equals(Role.OPERATOR)) {
            return Result.OPERATOR_STAYS;
        }
        if (!current.roles().containsKey(name)) {
            return Result.NOTHING;
        }
        if (current.users().values().stream().anyMatch(roles -> roles.contains(name))) {
            return Result.IN_USE;
        }
        records.remove(Tables.accessRecord(Tables.ROLE, bytes(name)));
        current = current.withRole(name, null);
        return Result.DELETED;
    }

    private Result putUser(String name, List<String> roles) {
        if (name.equals(Role.OPERATOR) && !roles.contains(Role.OPERATOR)) {
            return Result.OPERATOR_STAYS;
        }
        if (roles.stream().anyMatch(role -> current.role(role) == null)) {
            return Result.NO_SUCH_ROLE;
        }
        boolean isNew = !current.users().containsKey(name);
        if (isNew && current.users().size() >= AccessCommand.USERS_MAX) {
            return Result.FULL;
        }
        writeUser(name, roles);
        return isNew ? Result.CREATED : Result.REPLACED;
    }

    private void markIfVersion7(int commandVersion) {
        if (commandVersion >= CommandVersions.ACCESS_EDITS) {
            rules.markVersion7Data();
        }
    }

    private void writeUser(String name, List<String> roles) {
        markIfVersion7(Role.versionOfName(name));
        records.put(Tables.accessRecord(Tables.USER, bytes(name)), AccessCodec.record(roles));
        current = current.withUser(name, roles);
    }

    private Result deleteUser(String name) {
        if (!current.users().containsKey(name)) {
            return Result.NOTHING;
        }
        dropTokensOf(name);
        records.remove(Tables.accessRecord(Tables.USER, bytes(name)));
        current = current.withUser(name, null);
        return Result.DELETED;
    }

    private List<Credential> tokensOf(String user) {
        return current.tokens().entrySet().stream()
                .filter(token -> token.getValue().user().equals(user))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void dropTokensOf(String user) {
        tokensOf(user).forEach(this::dropToken);
    }

    private void dropToken(Credential token) {
        records.remove(Tables.accessRecord(Tables.TOKEN, token.sharedBytes()));
        current = current.withToken(token, null);
    }

    private Result putToken(AccessCommand.PutToken command) {
        boolean isMissing = !current.users().containsKey(command.user());
        // The operator's first token creates that user. Before command version 8, it exists while authentication is on.
        if (isMissing && !(current.isAuthEnabled() && command.user().equals(Role.OPERATOR))) {
            return Result.NO_SUCH_USER;
        }
        if (current.tokens().containsKey(command.token())) {
            return Result.NOTHING;
        }
        if (isRevoked(command.token())) {
            return Result.REVOKED;
        }
        if (tokensOf(command.user()).size() >= AccessCommand.TOKENS_PER_USER_MAX) {
            return Result.FULL;
        }
        if (isMissing) {
            writeOperator();
        }
        writeToken(command.token(), new Access.Token(command.user(), command.details()));
        return Result.CREATED;
    }

    private void writeToken(Credential token, Access.Token stored) {
        records.put(Tables.accessRecord(Tables.TOKEN, token.sharedBytes()), AccessCodec.record(stored));
        current = current.withToken(token, stored);
    }

    private Result deleteToken(long id) {
        List<Credential> named = current.tokens().keySet().stream()
                .filter(token -> token.id() == id)
                .toList();
        named.forEach(this::revoke);
        return named.isEmpty() ? Result.NOTHING : Result.DELETED;
    }

    /**
     * Deletes a token. An operator token is also marked as revoked, because a server could otherwise add it again from
     * its token file.
     */
    private void revoke(Credential token) {
        if (rules.corrected() && Role.OPERATOR.equals(current.userOf(token))) {
            records.put(Tables.revokedTokenRecord(token), new byte[0]);
        }
        dropToken(token);
    }

    private boolean isRevoked(Credential token) {
        return records.get(Tables.revokedTokenRecord(token)) != null;
    }

    private Result edit(AccessEdit edit) {
        return switch (edit) {
            case AccessEdit.AddUser add -> addUser(add);
            case AccessEdit.SetPassword set -> setPassword(set.user(), set.password());
            case AccessEdit.SetUserRole set -> setUserRole(set);
            case AccessEdit.AddRole(String name) -> addRole(name);
            case AccessEdit.RemoveRole(String name) -> removeRole(name);
            case AccessEdit.SetGrant set -> setGrant(set);
            case AccessEdit.SetGrantKeepingLock set -> setGrantKeepingLock(set);
            case AccessEdit.EnableForRoot _ -> enableForRoot(this::enableWithOperator);
            case AccessEdit.EnableWithoutOperator(int sessionEpoch) -> enableForRoot(() -> enable(sessionEpoch));
            case AccessEdit.RemoveOperator _ -> isOperatorNeeded() ? Result.OPERATOR_STAYS : deleteUser(Role.OPERATOR);
        };
    }

    private Result addUser(AccessEdit.AddUser add) {
        Result result = current.users().containsKey(add.name()) ? Result.NOTHING : putUser(add.name(), List.of());
        if (result == Result.CREATED) {
            setPassword(add.name(), add.password());
        }
        return result;
    }

    private Result setPassword(String user, @Nullable Password password) {
        if (!current.users().containsKey(user)) {
            return Result.NO_SUCH_USER;
        }
        Password old = current.passwordOf(user);
        if (old != null) {
            dropToken(old.token());
        }
        if (password != null) {
            rules.markVersion7Data();
            writeToken(password.token(), new Access.Token(user, Password.DETAILS, password.salt()));
        }
        return Result.REPLACED;
    }

    private Result setUserRole(AccessEdit.SetUserRole set) {
        List<String> old = current.users().get(set.user());
        if (old == null) {
            return Result.NO_SUCH_USER;
        }
        if (old.contains(set.role()) == set.granted()) {
            return Result.NOTHING;
        }
        if (!set.granted()) {
            return isProtected(set.user()) && isProtected(set.role())
                    ? Result.OPERATOR_STAYS
                    : putUser(set.user(), without(old, set.role()));
        }
        if (old.size() >= AccessCommand.ROLES_PER_USER_MAX
                || (set.role().equals(AccessEdit.ROOT) && addRole(AccessEdit.ROOT) == Result.FULL)) {
            return Result.FULL;
        }
        return putUser(
                set.user(), Stream.concat(old.stream(), Stream.of(set.role())).toList());
    }

    /** After {@link #enableForRoot}, root may be the only user who can manage the others. */
    private boolean isProtected(String name) {
        return current.isAuthEnabled() && name.equals(AccessEdit.ROOT);
    }

    private static List<String> without(List<String> roles, String revoked) {
        return roles.stream().filter(role -> !role.equals(revoked)).toList();
    }

    private Result addRole(String name) {
        if (current.role(name) != null) {
            return Result.NOTHING;
        }
        return putRole(
                name.equals(AccessEdit.ROOT)
                        ? new Role(
                                name,
                                List.of(new Role.Grant(new byte[0], Role.Permission.ALL)),
                                Role.ClusterPermission.OPERATE)
                        : new Role(name, List.of(), Role.ClusterPermission.NOTHING));
    }

    private Result removeRole(String name) {
        if (name.equals(Role.OPERATOR) || isProtected(name)) {
            return Result.OPERATOR_STAYS;
        }
        if (!current.roles().containsKey(name)) {
            return Result.NO_SUCH_ROLE;
        }
        // One copy of the users for all of them, since there may be thousands.
        Map<String, List<String>> users = new TreeMap<>(current.users());
        for (Map.Entry<String, List<String>> user : users.entrySet()) {
            if (user.getValue().contains(name)) {
                user.setValue(without(user.getValue(), name));
                records.put(
                        Tables.accessRecord(Tables.USER, bytes(user.getKey())), AccessCodec.record(user.getValue()));
            }
        }
        records.remove(Tables.accessRecord(Tables.ROLE, bytes(name)));
        current = current.withUsers(users).withRole(name, null);
        return Result.DELETED;
    }

    private Result setGrant(AccessEdit.SetGrant set) {
        Role role = current.role(set.role());
        if (role == null) {
            return Result.NO_SUCH_ROLE;
        }
        List<Role.Grant> grants = new ArrayList<>(role.grants());
        boolean removed =
                grants.removeIf(grant -> grant.keys().equals(set.grant().keys()));
        if (set.granted()) {
            grants.add(set.grant());
        } else if (!removed) {
            return Result.NOTHING;
        }
        return grants.size() > Role.GRANTS_MAX ? Result.FULL : putRole(new Role(role.name(), grants, role.cluster()));
    }

    private Result setGrantKeepingLock(AccessEdit.SetGrantKeepingLock set) {
        Role role = current.role(set.role());
        int lock = role == null ? 0 : role.permissionsOn(set.grant().keys()) & Role.Permission.LOCK.bit;
        Role.Grant grant = new Role.Grant(set.grant().keys(), set.grant().permissions() | lock);
        return setGrant(new AccessEdit.SetGrant(set.role(), grant, true));
    }

    private boolean isOperatorNeeded() {
        boolean hasToken = current.tokens().values().stream()
                .anyMatch(token -> token.user().equals(Role.OPERATOR) && token.salt() == null);
        return current.isAuthEnabled()
                && (hasToken || !current.isUserPermitted(AccessEdit.ROOT, Role.ClusterPermission.OPERATE));
    }

    private Result enableForRoot(Runnable enable) {
        if (current.isAuthEnabled()) {
            return Result.NOTHING;
        }
        if (!current.users().containsKey(AccessEdit.ROOT)) {
            return Result.NO_SUCH_USER;
        }
        if (!current.isUserPermitted(AccessEdit.ROOT, Role.ClusterPermission.OPERATE)) {
            return Result.NO_SUCH_ROLE;
        }
        enable.run();
        return Result.REPLACED;
    }
}
