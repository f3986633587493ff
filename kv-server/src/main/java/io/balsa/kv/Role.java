package io.balsa.kv;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A named set of permissions that is assigned to users.
 *
 * @param name must satisfy {@link #isValidName}; otherwise IllegalArgumentException
 * @param grants at most {@link #GRANTS_MAX}
 */
public record Role(String name, List<Grant> grants, ClusterPermission cluster) {
    public static final int NAME_BYTES_MAX = 64;
    public static final int GRANTS_MAX = 64;

    public static final String NAME_RULE = "a user or role name must have 1 to " + NAME_BYTES_MAX
            + " characters: ASCII letters, digits, . _ - @ : or inner spaces";

    /**
     * The name of the built-in role with all permissions, and of the user who always has it.
     */
    public static final String OPERATOR = "operator";

    static final Role OPERATOR_ROLE =
            new Role(OPERATOR, List.of(new Grant(new byte[0], Permission.ALL)), ClusterPermission.OPERATE);

    /** A permission on keys and locks. */
    public enum Permission {
        READ(1),
        WRITE(2),
        LOCK(4),
        WATCH(8);

        public static final int ALL = 15;

        /** This permission's bit in {@link Grant#permissions}. */
        public final int bit;

        Permission(int bit) {
            this.bit = bit;
        }
    }

    /** A level of permission on the cluster itself. Each level includes those declared before it. */
    public enum ClusterPermission {
        /** No cluster permission. Every authenticated user satisfies this level. */
        NOTHING(0),
        VIEW(1),
        BACKUP(3),
        /** Change the membership, transfer leadership, and manage users and roles. */
        OPERATE(2);

        public final byte number;

        ClusterPermission(int number) {
            this.number = (byte) number;
        }

        /** Returns the level with this encoded number, or null if there is none. */
        public static @Nullable ClusterPermission fromNumber(int number) {
            return Arrays.stream(values())
                    .filter(permission -> permission.number == number)
                    .findAny()
                    .orElse(null);
        }
    }

    /**
     * Permissions on all keys and locks whose names begin with the prefix {@code keys.start()}, or on exactly that name.
     *
     * @param permissions a non-empty mask of {@link Permission#bit}s; otherwise IllegalArgumentException
     */
    public record Grant(KeyRange keys, int permissions) {
        public Grant {
            if (permissions <= 0 || permissions > Permission.ALL || keys.start().length > Key.SHORT_BYTES_MAX) {
                throw new IllegalArgumentException("a grant requires a prefix of at most " + Key.SHORT_BYTES_MAX
                        + " bytes and at least one permission");
            }
        }

        public Grant(byte[] prefix, int permissions) {
            this(KeyRange.ofPrefix(prefix), permissions);
        }

        /** Returns whether the grant covers one key instead of a prefix. */
        public boolean isExact() {
            return keys.singleKey() != null;
        }
    }

    public Role {
        checkName(name);
        if (grants.size() > GRANTS_MAX) {
            throw new IllegalArgumentException("a role can have at most " + GRANTS_MAX + " grants");
        }
        grants = List.copyOf(grants);
    }

    /** Returns the permissions of the grants on exactly these keys, as a mask of {@link Permission#bit}s. */
    public int permissionsOn(KeyRange keys) {
        return grants.stream()
                .filter(grant -> grant.keys.equals(keys))
                .mapToInt(Grant::permissions)
                .reduce(0, (all, more) -> all | more);
    }

    /** Returns whether a single grant gives this permission on the whole range. */
    boolean permits(Permission permission, KeyRange range) {
        for (Grant grant : grants) {
            if ((grant.permissions & permission.bit) != 0 && grant.keys.contains(range)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether this is a valid user or role name; see {@link #NAME_RULE}. */
    public static boolean isValidName(String text) {
        return !text.isEmpty()
                && text.length() <= NAME_BYTES_MAX
                && !text.startsWith(" ")
                && !text.endsWith(" ")
                && text.chars()
                        .allMatch(c -> (c >= 'a' && c <= 'z')
                                || (c >= 'A' && c <= 'Z')
                                || (c >= '0' && c <= '9')
                                || ".-_@: ".indexOf(c) >= 0);
    }

    /** Returns the oldest command version that allows this valid name. */
    public static int versionOfName(String name) {
        return name.indexOf(':') >= 0 || name.indexOf(' ') >= 0 ? CommandVersions.ACCESS_EDITS : CommandVersions.USERS;
    }

    /** Returns the oldest command version that can carry this role. */
    public int version() {
        return grants.stream().anyMatch(Grant::isExact)
                ? CommandVersions.ACCESS_EDITS
                : Math.max(
                        versionOfName(name),
                        cluster == ClusterPermission.BACKUP
                                ? CommandVersions.BACKUP_PERMISSION
                                : CommandVersions.USERS);
    }

    static void checkName(String name) {
        if (!isValidName(name)) {
            throw new IllegalArgumentException(NAME_RULE);
        }
    }
}
