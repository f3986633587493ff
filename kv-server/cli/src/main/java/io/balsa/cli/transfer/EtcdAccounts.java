package io.balsa.cli.transfer;

import static io.balsa.kv.Role.GRANTS_MAX;
import static io.balsa.kv.Role.NAME_RULE;
import static io.balsa.kv.Role.OPERATOR;
import static io.balsa.kv.Role.isValidName;

import io.balsa.cli.etcd.EtcdApi;
import io.balsa.client.ClusterRight;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.internal.support.Utf8;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Converts etcd's users and roles. It omits what Balsa cannot represent, and never widens a permission. */
final class EtcdAccounts {
    private static final Role ROOT =
            Role.named(AccessEdit.ROOT).with("", Right.values()).with(ClusterRight.OPERATE);

    /** As a key, the first one; as the end of a range, no end. */
    private static final byte[] ZERO = {0};

    /** Receives what is omitted. */
    interface Omissions {
        void add(String subject, String reason) throws IOException;
    }

    private final EtcdApi etcd;
    private final Omissions omissions;
    private final Map<String, Role> roles = new TreeMap<>();
    private final Map<String, Set<String>> users = new TreeMap<>();

    private EtcdAccounts(EtcdApi etcd, Omissions omissions) {
        this.etcd = etcd;
        this.omissions = omissions;
    }

    static Accounts read(EtcdApi etcd, Omissions omissions) throws IOException {
        EtcdAccounts accounts = new EtcdAccounts(etcd, omissions);
        for (String role : etcd.roles()) {
            accounts.readRole(role);
        }
        for (String user : etcd.users()) {
            accounts.readUser(user);
        }
        return new Accounts(accounts.roles, accounts.users);
    }

    private void readRole(String name) throws IOException {
        if (name.equals(ROOT.name())) {
            roles.put(name, ROOT);
            return;
        }
        if (!admits("role", name, roles.size(), AccessCommand.ROLES_MAX)) {
            return;
        }
        List<Role.Grant> grants = new ArrayList<>();
        for (EtcdApi.Permission permission : merged(etcd.permissionsOf(name))) {
            Role.Grant grant = grant(permission);
            String subject = "permission of role '" + name + "' " + describe(permission);
            if (grant == null) {
                omissions.add(
                        subject,
                        "it must cover all keys, or one key or prefix of up to " + Key.SHORT_BYTES_MAX
                                + " bytes of UTF-8");
            } else if (grants.size() == GRANTS_MAX) {
                omissions.add(subject, "a role can have at most " + GRANTS_MAX);
            } else {
                grants.add(grant);
            }
        }
        roles.put(name, new Role(name, grants, ClusterRight.NONE));
    }

    /** etcd can list a range several times, and then grants the permissions of all copies. */
    private static Collection<EtcdApi.Permission> merged(List<EtcdApi.Permission> permissions) {
        Map<List<ByteBuffer>, EtcdApi.Permission> byRange = new LinkedHashMap<>();
        for (EtcdApi.Permission permission : permissions) {
            byRange.merge(
                    List.of(ByteBuffer.wrap(permission.key()), ByteBuffer.wrap(permission.end())),
                    permission,
                    (one, other) -> new EtcdApi.Permission(
                            one.key(), one.end(), one.reads() || other.reads(), one.writes() || other.writes()));
        }
        return byRange.values();
    }

    private void readUser(String name) throws IOException {
        if (!admits("user", name, users.size(), AccessCommand.USERS_MAX)) {
            return;
        }
        Set<String> granted = new TreeSet<>();
        for (String role : etcd.rolesOf(name)) {
            if (role.equals(ROOT.name())) {
                roles.put(role, ROOT); // etcd grants this role even if it was never created.
            }
            String subject = "role '" + role + "' of user '" + name + "'";
            if (!roles.containsKey(role)) {
                omissions.add(subject, "the role is not imported");
            } else if (granted.size() == AccessCommand.ROLES_PER_USER_MAX) {
                omissions.add(subject, "a user can have at most " + AccessCommand.ROLES_PER_USER_MAX);
            } else {
                granted.add(role);
            }
        }
        users.put(name, granted);
    }

    /** Returns whether another user or role with this name can be imported, and reports it otherwise. */
    private boolean admits(String kind, String name, int count, int limit) throws IOException {
        String subject = kind + " '" + name + "'";
        if (name.equals(OPERATOR)) {
            omissions.add(subject, "the name is reserved for Balsa's administrator");
        } else if (!isValidName(name)) {
            omissions.add(subject, NAME_RULE);
        } else if (count >= limit - 1 && !name.equals(AccessEdit.ROOT)) {
            omissions.add(subject, "Balsa can have at most " + limit + " " + kind + "s, including root");
        } else {
            return true;
        }
        return false;
    }

    private static Role.@Nullable Grant grant(EtcdApi.Permission permission) {
        Set<Right> rights = permission.reads() ? EnumSet.of(Right.READ, Right.WATCH) : EnumSet.noneOf(Right.class);
        if (permission.writes()) {
            rights.add(Right.WRITE);
        }
        byte[] key = permission.key();
        byte[] end = permission.end();
        if (Arrays.equals(end, ZERO) && (key.length == 0 || Arrays.equals(key, ZERO))) {
            return new Role.Grant("", rights);
        }
        if (key.length == 0 || key.length > Key.SHORT_BYTES_MAX || !Utf8.isValid(key)) {
            return null;
        }
        String text = new String(key, StandardCharsets.UTF_8);
        if (end.length == 0 || Arrays.equals(end, Arrays.copyOf(key, key.length + 1))) {
            return Role.Grant.ofKey(text, rights);
        }
        Role.Grant onPrefix = new Role.Grant(text, rights);
        return Arrays.equals(end, KeyRange.ofPrefix(key).end())
                        && onPrefix.key().isEmpty()
                ? onPrefix
                : null;
    }

    private static String describe(EtcdApi.Permission permission) {
        String key = MigrationReport.quoted(permission.key());
        if (permission.end().length == 0) {
            return "on " + key;
        }
        return "from " + key + " to "
                + (Arrays.equals(permission.end(), ZERO) ? "the last key" : MigrationReport.quoted(permission.end()));
    }
}
