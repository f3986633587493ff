package io.balsa.cli.transfer;

import io.balsa.client.Access;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.Role;
import io.balsa.client.User;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The roles and users of a cluster, by name and without credentials.
 *
 * @param users the names of each user's roles
 */
record Accounts(Map<String, Role> roles, Map<String, Set<String>> users) {
    static final Accounts NONE = new Accounts(Map.of(), Map.of());

    private static final CallOption LATEST = CallOption.consistency(Consistency.LINEARIZABLE);

    static Accounts of(Access balsa) {
        return new Accounts(
                balsa.roles(LATEST).stream().collect(Collectors.toMap(Role::name, role -> role)),
                balsa.users(LATEST).stream().collect(Collectors.toMap(User::name, user -> Set.copyOf(user.roles()))));
    }

    /** Returns the roles and users that {@code other} lacks, or defines differently. */
    Accounts without(Accounts other) {
        Accounts rest = new Accounts(new TreeMap<>(roles), new TreeMap<>(users));
        rest.roles.values().removeIf(role -> isEquivalent(role, other.roles.get(role.name())));
        rest.users.entrySet().removeIf(user -> user.getValue().equals(other.users.get(user.getKey())));
        return rest;
    }

    private static boolean isEquivalent(Role role, @Nullable Role other) {
        return other != null
                && role.cluster() == other.cluster()
                && Set.copyOf(role.grants()).equals(Set.copyOf(other.grants()));
    }

    /** Returns a text such as {@code role 'app'} for each role and user. */
    Set<String> subjects() {
        Set<String> subjects = new TreeSet<>();
        roles.keySet().forEach(name -> subjects.add("role '" + name + "'"));
        users.keySet().forEach(name -> subjects.add("user '" + name + "'"));
        return subjects;
    }

    /** Creates or replaces the roles and users. An existing user keeps its credentials. */
    void writeTo(Access balsa) {
        roles.values().forEach(balsa::putRole);
        users.forEach((name, granted) -> balsa.putUser(name, List.copyOf(granted)));
    }
}
