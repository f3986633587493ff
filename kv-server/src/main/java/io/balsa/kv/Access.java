package io.balsa.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the users, roles and tokens as of one log entry, so that several permission checks are
 * consistent with each other.
 *
 * <p>While authentication is off, everything is permitted. While it is on, a user may do only what one of the user's
 * roles grants.
 */
public final class Access {
    public static final int SESSION_EPOCH_MAX = (1 << 24) - 1;

    public static final Access OFF = new Access(false, false, 0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    /** A stored token: the user that it authenticates, its metadata, and a salt if it is derived from a {@link Password}. */
    public record Token(String user, TokenDetails details, Password.@Nullable Salt salt) {
        public Token(String user, TokenDetails details) {
            this(user, details, null);
        }
    }

    private final boolean authEnabled;
    private final boolean turnedOff;
    private final int sessionEpoch;
    private final long firstExpiryMillis;
    private final Map<String, Role> roles;
    private final Map<String, List<String>> users;
    private final Map<Credential, Token> tokens;
    private final Map<String, Password> passwords = new TreeMap<>();

    private Access(
            boolean authEnabled,
            boolean turnedOff,
            int sessionEpoch,
            Map<String, Role> roles,
            Map<String, List<String>> users,
            Map<Credential, Token> tokens) {
        this.authEnabled = authEnabled;
        this.turnedOff = turnedOff;
        this.sessionEpoch = sessionEpoch;
        this.firstExpiryMillis = tokens.values().stream()
                .mapToLong(token -> token.details().expiresMillis())
                .min()
                .orElse(TokenDetails.NEVER);
        this.roles = roles;
        this.users = users;
        this.tokens = tokens;
        tokens.forEach((credential, token) -> {
            Password.Salt salt = token.salt();
            if (salt != null) {
                passwords.put(token.user(), new Password(credential, salt));
            }
        });
    }

    /** Creates a snapshot without copying the maps, which must not be modified afterwards. */
    public static Access of(
            boolean authEnabled,
            Map<String, Role> roles,
            Map<String, List<String>> users,
            Map<Credential, Token> tokens) {
        return new Access(authEnabled, false, 0, roles, users, tokens);
    }

    public boolean isAuthEnabled() {
        return authEnabled;
    }

    /** Whether authentication is off because an operator turned it off, rather than never having been on. */
    public boolean isTurnedOff() {
        return turnedOff;
    }

    /**
     * Returns the number that tells current sessions of the etcd port from those that began before authentication was
     * last turned on. It is 0 unless that was done by {@link AccessEdit.EnableWithoutOperator}.
     */
    public int sessionEpoch() {
        return sessionEpoch;
    }

    /** Whether this token is stored but has expired. Reads the clock only if any token has an expiry. */
    public boolean hasExpired(Credential credential, LongSupplier epochMillis) {
        if (firstExpiryMillis == TokenDetails.NEVER) {
            return false;
        }
        long now = epochMillis.getAsLong();
        Token token = now < firstExpiryMillis ? null : tokens.get(credential);
        return token != null && token.details().expiresMillis() <= now;
    }

    /** Returns up to {@code max} stored tokens that have expired. */
    public List<Credential> expiredTokens(long epochMillis, int max) {
        return epochMillis < firstExpiryMillis
                ? List.of()
                : tokens.entrySet().stream()
                        .filter(token -> token.getValue().details().expiresMillis() <= epochMillis)
                        .map(Map.Entry::getKey)
                        .limit(max)
                        .toList();
    }

    /** Returns the roles by name, without the built-in operator role. */
    public Map<String, Role> roles() {
        return roles;
    }

    /** Returns the role names of each user, by user name. */
    public Map<String, List<String>> users() {
        return users;
    }

    /** Returns the stored tokens by their hash. */
    public Map<Credential, Token> tokens() {
        return tokens;
    }

    /** Returns the user's password, or null if there is no such user or the user has none. */
    public @Nullable Password passwordOf(String user) {
        return passwords.get(user);
    }

    /** Returns the name of the user that the credential authenticates, or null if there is none. */
    public @Nullable String userOf(Credential credential) {
        return switch (credential.kind) {
            case NOTHING -> null;
            case TOKEN -> {
                Token token = tokens.get(credential);
                yield token == null ? null : token.user();
            }
            case CERTIFICATE -> users.containsKey(credential.name()) ? credential.name() : null;
            case SERVER -> Role.OPERATOR;
        };
    }

    /** Returns the caller's roles. While authentication is off, every caller has the operator role. */
    public List<Role> rolesOf(Credential credential) {
        if (!authEnabled) {
            return List.of(Role.OPERATOR_ROLE);
        }
        List<Role> found = new ArrayList<>();
        for (String name : rolesOf(userOf(credential))) {
            Role role = role(name);
            if (role != null) {
                found.add(role);
            }
        }
        return found;
    }

    /** Returns whether the caller has this permission on every key or lock name in the range. */
    public boolean isPermitted(Credential credential, Role.Permission permission, KeyRange range) {
        return !authEnabled || isUserPermitted(userOf(credential), permission, range);
    }

    public boolean isUserPermitted(@Nullable String user, Role.Permission permission, KeyRange range) {
        for (String name : rolesOf(user)) {
            Role role = role(name);
            if (role != null && role.permits(permission, range)) {
                return true;
            }
        }
        return false;
    }

    public boolean isPermitted(Credential credential, Role.ClusterPermission permission) {
        return !authEnabled || isUserPermitted(userOf(credential), permission);
    }

    public boolean isUserPermitted(@Nullable String user, Role.ClusterPermission permission) {
        if (permission == Role.ClusterPermission.NOTHING) {
            return user != null;
        }
        for (String name : rolesOf(user)) {
            Role role = role(name);
            if (role != null && role.cluster().compareTo(permission) >= 0) {
                return true;
            }
        }
        return false;
    }

    private List<String> rolesOf(@Nullable String user) {
        List<String> stored = user == null ? null : users.get(user);
        if (stored != null) {
            return stored;
        }
        // The server acts as the operator even if that user does not exist. No client can then have this name.
        return Role.OPERATOR.equals(user) ? List.of(Role.OPERATOR) : List.of();
    }

    /** Returns the role with this name, which may be the built-in operator role, or null if there is none. */
    public @Nullable Role role(String name) {
        return name.equals(Role.OPERATOR) ? Role.OPERATOR_ROLE : roles.get(name);
    }

    /** Returns the ranges on which the user has this permission. */
    public List<KeyRange> rangesOf(String user, Role.Permission permission) {
        List<KeyRange> ranges = new ArrayList<>();
        for (String name : rolesOf(user)) {
            Role role = role(name);
            for (Role.Grant grant : role == null ? List.<Role.Grant>of() : role.grants()) {
                if ((grant.permissions() & permission.bit) != 0) {
                    ranges.add(grant.keys());
                }
            }
        }
        return ranges;
    }

    /** Returns the number of grants in the user's roles. */
    public int grantCount(String user) {
        int count = 0;
        for (String name : rolesOf(user)) {
            Role role = role(name);
            count += role == null ? 0 : role.grants().size();
        }
        return count;
    }

    public Access withAuthEnabled(boolean enabled, boolean explicitlyOff) {
        return enabled == authEnabled && explicitlyOff == turnedOff
                ? this
                : new Access(enabled, explicitlyOff, enabled ? sessionEpoch : 0, roles, users, tokens);
    }

    public Access withSessionEpoch(int epoch) {
        return new Access(authEnabled, turnedOff, epoch, roles, users, tokens);
    }

    /** Returns a copy with this role, or without it if {@code role} is null. */
    public Access withRole(String name, @Nullable Role role) {
        return new Access(authEnabled, turnedOff, sessionEpoch, with(roles, name, role), users, tokens);
    }

    /** Returns a copy with this user, or without it if {@code roleNames} is null. */
    public Access withUser(String name, @Nullable List<String> roleNames) {
        return new Access(authEnabled, turnedOff, sessionEpoch, roles, with(users, name, roleNames), tokens);
    }

    /** Returns a copy with these users. The map must not be modified afterwards. */
    public Access withUsers(Map<String, List<String>> all) {
        return new Access(authEnabled, turnedOff, sessionEpoch, roles, all, tokens);
    }

    /** Returns a copy with this token, or without it if {@code stored} is null. */
    public Access withToken(Credential token, @Nullable Token stored) {
        return new Access(authEnabled, turnedOff, sessionEpoch, roles, users, with(tokens, token, stored));
    }

    private static <K extends Comparable<K>, V> Map<K, V> with(Map<K, V> map, K key, @Nullable V value) {
        Map<K, V> changed = new TreeMap<>(map);
        if (value == null) {
            changed.remove(key);
        } else {
            changed.put(key, value);
        }
        return changed;
    }

    /** Estimates the cost of listing or copying all users, roles and tokens, as a number of bytes. */
    public long estimatedBytes() {
        long grants = roles().values().stream()
                .mapToLong(role -> role.grants().size())
                .sum();
        return Key.SHORT_BYTES_MAX * grants
                + 2L * Role.NAME_BYTES_MAX * (roles().size() + users().size() + tokens().size());
    }
}
