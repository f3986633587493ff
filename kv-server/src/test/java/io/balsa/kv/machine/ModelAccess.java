package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome.AccessChanged.Result;
import io.balsa.kv.Password;
import io.balsa.kv.RandomCommands;
import io.balsa.kv.Role;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of authorization. It lists a command's required permissions, and searches all grants for each.
 */
final class ModelAccess {
    /** Requires any one of these permissions on a range of keys or lock names. */
    private record Requirement(List<Role.Permission> anyOf, KeyRange range) {}

    private final TreeMap<String, Role> roles = new TreeMap<>();
    private final TreeMap<String, List<String>> users = new TreeMap<>();
    private final Map<Credential, String> tokens = new HashMap<>();
    /** The salts of those tokens that are passwords. It may have stale entries for deleted tokens. */
    private final Map<Credential, Password.Salt> salts = new HashMap<>();

    private final Map<Long, String> owners = new HashMap<>();
    private final Set<Credential> revoked = new HashSet<>();
    private boolean enabled;
    private int sessionEpoch;
    private boolean version5;
    private boolean turnedOff;

    void upgrade() {
        turnedOff = isTurnedOff();
        version5 = true;
    }

    boolean isVersion5() {
        return version5;
    }

    boolean isTurnedOff() {
        return version5 ? turnedOff : !enabled && users.containsKey("operator");
    }

    boolean isEnabled() {
        return enabled;
    }

    @Nullable
    String userOf(Credential credential) {
        if (credential.equals(Credential.SERVER)) {
            return "operator";
        }
        String named = users.keySet().stream()
                .filter(name -> Credential.ofCertificate(name).equals(credential))
                .findAny()
                .orElse(null);
        return named == null ? tokens.get(credential) : named;
    }

    void setOwner(long lease, @Nullable String user) {
        owners.compute(lease, (id, earlier) -> user);
    }

    private List<Role> rolesOf(String user) {
        List<Role> all = new ArrayList<>();
        for (String name : users.getOrDefault(user, List.of())) {
            Role role = roles.get(name);
            if (role != null) {
                all.add(role);
            }
        }
        return all;
    }

    private boolean hasOperatorRole(String user) {
        return user.equals("operator") || users.getOrDefault(user, List.of()).contains("operator");
    }

    private boolean isOperator(String user) {
        return hasOperatorRole(user)
                || rolesOf(user).stream().anyMatch(role -> role.cluster() == Role.ClusterPermission.OPERATE);
    }

    /** Returns whether the user may run the command. Ownership is not checked for a lease that no longer exists. */
    boolean isAllowed(String user, Command command, ModelLeases existing) {
        if (command instanceof Command.Sequenced write) {
            return isAllowed(user, write.command(), existing);
        }
        if (command instanceof Command.Idempotent once) {
            return isAllowed(user, once.command(), existing);
        }
        if (command instanceof AccessCommand
                || command instanceof HistoryCommand
                || command instanceof LeaseCommand.Elapsed) {
            return isOperator(user);
        }
        List<Requirement> requirements = new ArrayList<>();
        List<Long> leases = new ArrayList<>();
        collectRequirements(command, requirements, leases);
        if (version5 && !isOperator(user) && !mayUseLeases(user, command, leases, existing)) {
            return false;
        }
        boolean all = hasOperatorRole(user);
        return (all || requirements.stream().allMatch(requirement -> satisfies(user, requirement)))
                && leases.stream()
                        .allMatch(lease -> !existing.has(lease)
                                || user.equals(owners.getOrDefault(lease, user))
                                || isOperator(user));
    }

    private boolean mayUseLeases(String user, Command command, List<Long> leases, ModelLeases existing) {
        Command inner = command instanceof Command.Fenced fenced ? fenced.command() : command;
        boolean writesOrLocks = rolesOf(user).stream()
                .flatMap(role -> role.grants().stream())
                .anyMatch(grant -> (grant.permissions() & (Role.Permission.WRITE.bit | Role.Permission.LOCK.bit)) != 0);
        boolean usesLease = inner instanceof LeaseCommand.Grant || inner instanceof LeaseCommand.GrantEtcd;
        List<Requirement> requirements = new ArrayList<>();
        for (long lease : leases) {
            if (existing.has(lease) && (inner instanceof LeaseCommand || !owners.containsKey(lease))) {
                usesLease = true;
                existing.keysOf(lease)
                        .forEach(key -> requirements.add(requirement(KeyRange.of(key), Role.Permission.WRITE)));
                Key lock = existing.lockOf(lease);
                if (lock != null) {
                    requirements.add(requirement(KeyRange.of(lock), Role.Permission.LOCK));
                }
            }
        }
        return (!usesLease || writesOrLocks)
                && requirements.stream().allMatch(requirement -> satisfies(user, requirement));
    }

    private boolean satisfies(String user, Requirement requirement) {
        for (Role role : rolesOf(user)) {
            for (Role.Grant grant : role.grants()) {
                boolean fits = requirement.anyOf().stream()
                        .anyMatch(permission -> (grant.permissions() & permission.bit) != 0);
                String name = RandomCommands.latin(grant.keys().start());
                if (fits
                        && (grant.isExact()
                                ? coversOnly(name, requirement.range())
                                : covers(name, requirement.range()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether every key in the range starts with {@code prefix}. */
    private static boolean covers(String prefix, KeyRange range) {
        String prefixEnd = prefix.replaceAll("\u00ff+$", "");
        if (!prefixEnd.isEmpty()) {
            int last = prefixEnd.length() - 1;
            prefixEnd = prefixEnd.substring(0, last) + (char) (prefixEnd.charAt(last) + 1);
        }
        return RandomCommands.latin(range.start()).compareTo(prefix) >= 0
                && (prefixEnd.isEmpty()
                        || (range.end() != null
                                && RandomCommands.latin(range.end()).compareTo(prefixEnd) <= 0));
    }

    private static boolean coversOnly(String key, KeyRange range) {
        return RandomCommands.latin(range.start()).compareTo(key) >= 0
                && range.end() != null
                && RandomCommands.latin(range.end()).compareTo(key + '\0') <= 0;
    }

    private static Requirement requirement(KeyRange range, Role.Permission... anyOf) {
        return new Requirement(List.of(anyOf), range);
    }

    private static void collectRequirements(Command command, List<Requirement> requirements, List<Long> leases) {
        switch (command) {
            case Command.Put put -> {
                requirements.add(requirement(KeyRange.of(put.key()), Role.Permission.WRITE));
                if (put.returnPrevious()) {
                    requirements.add(requirement(KeyRange.of(put.key()), Role.Permission.READ));
                }
            }
            case Command.Delete delete -> {
                requirements.add(requirement(KeyRange.of(delete.key()), Role.Permission.WRITE));
                if (delete.returnPrevious()) {
                    requirements.add(requirement(KeyRange.of(delete.key()), Role.Permission.READ));
                }
            }
            case Command.DeleteRange delete -> requirements.add(requirement(delete.range(), Role.Permission.WRITE));
            case Command.Append append ->
                requirements.add(requirement(KeyRange.ofPrefix(append.prefix().toBytes()), Role.Permission.WRITE));
            case Command.WithLease attached -> {
                leases.add(attached.lease());
                collectRequirements(attached.command(), requirements, leases);
            }
            case Command.Fenced fenced -> {
                KeyRange name = KeyRange.of(fenced.name());
                boolean releases = fenced.command() instanceof LeaseCommand.Revoke;
                requirements.add(
                        releases
                                ? requirement(name, Role.Permission.LOCK)
                                : requirement(name, Role.Permission.READ, Role.Permission.LOCK));
                collectRequirements(fenced.command(), requirements, leases);
            }
            case Command.Txn txn -> {
                txn.conditions()
                        .forEach(condition -> requirements.add(
                                condition instanceof TxnCondition.OnLock
                                        ? requirement(condition.range(), Role.Permission.READ, Role.Permission.LOCK)
                                        : requirement(condition.range(), Role.Permission.READ)));
                txn.then().forEach(operation -> collectRequirements(operation, requirements, leases));
                txn.otherwise().forEach(operation -> collectRequirements(operation, requirements, leases));
            }
            case LeaseCommand.Acquire acquire ->
                requirements.add(requirement(KeyRange.of(acquire.name()), Role.Permission.LOCK));
            case LeaseCommand.StepDown request -> {
                requirements.add(requirement(KeyRange.of(request.name()), Role.Permission.LOCK));
                leases.add(request.fence());
            }
            case LeaseCommand.Revoke end -> leases.add(end.lease());
            case LeaseCommand.KeepAlive keepAlive -> leases.add(keepAlive.lease());
            case Command.Idempotent _,
                    Command.Sequenced _,
                    Command.Authenticated _,
                    LeaseCommand _,
                    AccessCommand _,
                    HistoryCommand _ -> {}
        }
    }

    private static void collectRequirements(TxnOperation operation, List<Requirement> requirements, List<Long> leases) {
        if (operation instanceof TxnOperation.Nested nested) {
            collectRequirements(nested.txn(), requirements, leases);
            return;
        }
        if (operation instanceof TxnOperation.Append append) {
            collectRequirements(
                    append.lease() == 0 ? append.append() : new Command.WithLease(append.lease(), 0, append.append()),
                    requirements,
                    leases);
            return;
        }
        if (operation instanceof TxnOperation.Unlock unlock) {
            collectRequirements(
                    new Command.Fenced(unlock.name(), unlock.fence(), new LeaseCommand.Revoke(unlock.fence())),
                    requirements,
                    leases);
            return;
        }
        KeyRange key = operation instanceof TxnOperation.GetRange get
                ? get.read().range()
                : operation instanceof TxnOperation.DeleteRange delete
                        ? delete.range()
                        : KeyRange.of(((TxnOperation.SingleKey) operation).key());
        if (!operation.writes() || operation.returnsValues() || operation instanceof TxnOperation.Increment) {
            requirements.add(requirement(key, Role.Permission.READ));
        }
        if (operation.writes()) {
            requirements.add(requirement(key, Role.Permission.WRITE));
        }
        if (operation instanceof TxnOperation.Put put) {
            leases.add(put.lease());
        } else if (operation instanceof TxnOperation.Update update && update.lease() != null) {
            leases.add(update.lease());
        }
    }

    /** Asserts that the state machine has the same users, roles, tokens and passwords. */
    void assertMatches(Access actual) {
        assertThat(actual.isAuthEnabled()).isEqualTo(enabled);
        assertThat(actual.sessionEpoch()).isEqualTo(sessionEpoch);
        assertThat(actual.users()).isEqualTo(users);
        assertThat(actual.roles()).isEqualTo(roles);
        assertThat(actual.tokens().keySet()).isEqualTo(tokens.keySet());
        actual.tokens().forEach((credential, token) -> {
            assertThat(token.user()).isEqualTo(tokens.get(credential));
            assertThat(token.salt()).isEqualTo(salts.get(credential));
        });
    }

    Result apply(AccessCommand command) {
        if (command instanceof AccessEdit edit) {
            return applyEdit(edit);
        }
        if (command instanceof AccessCommand.SetAuthEnabled turn) {
            if (turn.on() == enabled) {
                return Result.NOTHING;
            }
            if (turn.on() && turn.token().kind != Credential.Kind.TOKEN) {
                return Result.NO_SUCH_USER;
            }
            if (turn.on() && revoked.contains(turn.token())) {
                return Result.REVOKED;
            }
            enabled = turn.on();
            sessionEpoch = 0;
            turnedOff = !enabled;
            if (enabled) {
                users.put("operator", List.of("operator"));
                tokens.values().removeIf("operator"::equals);
                tokens.put(turn.token(), "operator");
                salts.remove(turn.token());
            }
            return Result.REPLACED;
        }
        if (command instanceof AccessCommand.PutRole put) {
            String name = put.role().name();
            return name.equals("operator") ? Result.OPERATOR_STAYS : put(roles, name, put.role());
        }
        if (command instanceof AccessCommand.DeleteRole delete) {
            if (delete.name().equals("operator")) {
                return Result.OPERATOR_STAYS;
            }
            boolean used = roles.containsKey(delete.name())
                    && users.values().stream().anyMatch(names -> names.contains(delete.name()));
            return used ? Result.IN_USE : deleted(roles.remove(delete.name()) != null);
        }
        if (command instanceof AccessCommand.PutUser put) {
            if (put.name().equals("operator") && !put.roles().contains("operator")) {
                return Result.OPERATOR_STAYS;
            }
            boolean known = put.roles().stream().allMatch(role -> role.equals("operator") || roles.containsKey(role));
            return known ? put(users, put.name(), put.roles()) : Result.NO_SUCH_ROLE;
        }
        if (command instanceof AccessCommand.DeleteUser delete) {
            if (delete.name().equals("operator")) {
                return Result.OPERATOR_STAYS;
            }
            tokens.values().removeIf(delete.name()::equals);
            return deleted(users.remove(delete.name()) != null);
        }
        return applyToTokens(command);
    }

    private Result applyEdit(AccessEdit edit) {
        if (edit instanceof AccessEdit.AddUser add) {
            if (users.containsKey(add.name())) {
                return Result.NOTHING;
            }
            Result result = apply(new AccessCommand.PutUser(add.name(), List.of()));
            applyEdit(new AccessEdit.SetPassword(add.name(), add.password()));
            return result;
        }
        if (edit instanceof AccessEdit.SetPassword set) {
            if (!users.containsKey(set.user())) {
                return Result.NO_SUCH_USER;
            }
            tokens.entrySet()
                    .removeIf(token -> token.getValue().equals(set.user()) && salts.containsKey(token.getKey()));
            Password password = set.password();
            if (password != null) {
                tokens.put(password.token(), set.user());
                salts.put(password.token(), password.salt());
            }
            return Result.REPLACED;
        }
        if (edit instanceof AccessEdit.SetUserRole set) {
            return setUserRole(set);
        }
        if (edit instanceof AccessEdit.EnableForRoot || edit instanceof AccessEdit.EnableWithoutOperator) {
            return enableForRoot(edit);
        }
        if (edit instanceof AccessEdit.SetGrantKeepingLock set) {
            return setGrantKeepingLock(set);
        }
        return edit instanceof AccessEdit.RemoveOperator ? removeOperator() : editRole(edit);
    }

    private Result enableForRoot(AccessEdit edit) {
        if (enabled || !isOperator("root")) {
            return enabled ? Result.NOTHING : users.containsKey("root") ? Result.NO_SUCH_ROLE : Result.NO_SUCH_USER;
        }
        enabled = true;
        turnedOff = false;
        if (edit instanceof AccessEdit.EnableWithoutOperator enable) {
            sessionEpoch = enable.sessionEpoch();
        } else {
            users.put("operator", List.of("operator"));
        }
        tokens.values().removeIf("operator"::equals);
        return Result.REPLACED;
    }

    private Result removeOperator() {
        Map<Credential, String> withoutPasswords = new HashMap<>(tokens);
        withoutPasswords.keySet().removeAll(salts.keySet());
        if (enabled && (withoutPasswords.containsValue("operator") || !isOperator("root"))) {
            return Result.OPERATOR_STAYS;
        }
        tokens.values().removeIf("operator"::equals);
        return deleted(users.remove("operator") != null);
    }

    private Result setGrantKeepingLock(AccessEdit.SetGrantKeepingLock set) {
        int permissions = set.grant().permissions();
        Role role = roles.get(set.role());
        for (Role.Grant old : role == null ? List.<Role.Grant>of() : role.grants()) {
            if (old.keys().equals(set.grant().keys())) {
                permissions |= old.permissions() & Role.Permission.LOCK.bit;
            }
        }
        return editRole(
                new AccessEdit.SetGrant(set.role(), new Role.Grant(set.grant().keys(), permissions), true));
    }

    private Result setUserRole(AccessEdit.SetUserRole set) {
        if (!users.containsKey(set.user())) {
            return Result.NO_SUCH_USER;
        }
        List<String> names = new ArrayList<>(users.get(set.user()));
        if (set.granted() ? names.contains(set.role()) : !names.removeIf(set.role()::equals)) {
            return Result.NOTHING;
        }
        if (set.granted()) {
            names.add(set.role());
            if (set.role().equals("root")) {
                editRole(new AccessEdit.AddRole("root"));
            }
        } else if (enabled && set.user().equals("root") && set.role().equals("root")) {
            return Result.OPERATOR_STAYS;
        }
        return apply(new AccessCommand.PutUser(set.user(), names));
    }

    private Result editRole(AccessEdit edit) {
        if (edit instanceof AccessEdit.AddRole add) {
            if (add.name().equals("operator") || roles.containsKey(add.name())) {
                return Result.NOTHING;
            }
            Role role = add.name().equals("root")
                    ? new Role(
                            "root",
                            List.of(new Role.Grant(new byte[0], Role.Permission.ALL)),
                            Role.ClusterPermission.OPERATE)
                    : new Role(add.name(), List.of(), Role.ClusterPermission.NOTHING);
            return put(roles, add.name(), role);
        }
        if (edit instanceof AccessEdit.RemoveRole remove) {
            if (remove.name().equals("operator") || (enabled && remove.name().equals("root"))) {
                return Result.OPERATOR_STAYS;
            }
            users.replaceAll((user, names) ->
                    names.stream().filter(name -> !name.equals(remove.name())).toList());
            return roles.remove(remove.name()) == null ? Result.NO_SUCH_ROLE : Result.DELETED;
        }
        AccessEdit.SetGrant set = (AccessEdit.SetGrant) edit;
        if (set.role().equals("operator")) {
            return set.granted() || set.grant().keys().start().length == 0 ? Result.OPERATOR_STAYS : Result.NOTHING;
        }
        Role role = roles.get(set.role());
        if (role == null) {
            return Result.NO_SUCH_ROLE;
        }
        List<Role.Grant> grants = new ArrayList<>(role.grants().stream()
                .filter(grant -> !grant.keys().equals(set.grant().keys()))
                .toList());
        if (set.granted()) {
            grants.add(set.grant());
        } else if (grants.equals(role.grants())) {
            return Result.NOTHING;
        }
        return put(roles, role.name(), new Role(role.name(), grants, role.cluster()));
    }

    private Result applyToTokens(AccessCommand command) {
        if (command instanceof AccessCommand.PutToken put) {
            if (!users.containsKey(put.user()) && !(enabled && put.user().equals("operator"))) {
                return Result.NO_SUCH_USER;
            }
            if (tokens.containsKey(put.token())) {
                return Result.NOTHING;
            }
            if (revoked.contains(put.token())) {
                return Result.REVOKED;
            }
            long count = tokens.values().stream().filter(put.user()::equals).count();
            if (count >= AccessCommand.TOKENS_PER_USER_MAX) {
                return Result.FULL;
            }
            users.putIfAbsent(put.user(), List.of("operator"));
            tokens.put(put.token(), put.user());
            salts.remove(put.token());
            return Result.CREATED;
        }
        long id = ((AccessCommand.DeleteToken) command).id();
        tokens.forEach((token, user) -> {
            if (version5 && token.id() == id && user.equals("operator")) {
                revoked.add(token);
            }
        });
        return deleted(tokens.keySet().removeIf(token -> token.id() == id));
    }

    private static <T> Result put(Map<String, T> map, String name, T value) {
        return map.put(name, value) == null ? Result.CREATED : Result.REPLACED;
    }

    private static Result deleted(boolean was) {
        return was ? Result.DELETED : Result.NOTHING;
    }
}
