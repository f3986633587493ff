package io.balsa.tools.compatibility.calls;

import static io.balsa.tools.compatibility.calls.Fixture.eventually;
import static io.balsa.tools.compatibility.calls.Scenario.call;
import static io.balsa.tools.compatibility.calls.Scenario.exclusive;

import io.balsa.client.Key;
import io.balsa.client.NewMember;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Right;
import io.balsa.client.Role;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;

/** The calls on members, permissions and history. The cluster has one server. */
final class ClusterScenarios {
    private ClusterScenarios() {}

    static List<Scenario> status() {
        return List.of(
                call(
                        "status",
                        "n1",
                        f -> f.either(() -> f.client.status(f.url), () -> f.client.statusAsync(f.url))
                                .id()),
                call(
                        "cluster",
                        1,
                        f -> f.either(() -> f.client.cluster(), () -> f.client.clusterAsync())
                                .members()
                                .size()),
                call(
                        "elections",
                        1,
                        f -> f.either(() -> f.client.elections(10), () -> f.client.electionsAsync(10))
                                .elections()
                                .size()),
                call(
                        "election",
                        1,
                        f -> f.either(() -> f.client.election(1), () -> f.client.electionAsync(1))
                                .elections()
                                .size()),
                call(
                        "election-of-unknown-term",
                        "not_found",
                        f -> f.either(() -> f.client.election(1_000), () -> f.client.electionAsync(1_000))),
                exclusive("backup", true, f -> eventually(() -> backUp(f))));
    }

    static List<Scenario> members() {
        return List.of(
                exclusive("add-existing-member", "member_exists", f -> {
                    NewMember member = NewMember.of("n1", "127.0.0.1:1");
                    return f.either(() -> f.client.addMember(member), () -> f.client.addMemberAsync(member));
                }),
                exclusive(
                        "remove-unknown-member",
                        "member_not_found",
                        f -> f.either(
                                () -> f.client.removeMember("n9", null), () -> f.client.removeMemberAsync("n9", null))),
                exclusive(
                        "promote-unknown-member",
                        "member_not_found",
                        f -> f.either(
                                () -> f.client.promoteMember("n9", null),
                                () -> f.client.promoteMemberAsync("n9", null))),
                exclusive(
                        "transfer-to-leader",
                        "n1",
                        f -> f.either(
                                () -> f.client.transferLeadership("n1"),
                                () -> f.client.transferLeadershipAsync("n1"))));
    }

    static List<Scenario> authentication() {
        return List.of(
                exclusive("enable-authentication", true, f -> {
                    f.peer.access().disable();
                    f.client.access().enable();
                    return f.peer.access().whoAmI().enabled();
                }),
                exclusive("disable-authentication", false, f -> {
                    f.peer.access().enable();
                    f.client.access().disable();
                    return f.peer.access().whoAmI().enabled();
                }),
                call(
                        "who-am-i",
                        "admin",
                        f -> String.valueOf(f.client.access().whoAmI().user())),
                call("new-token", true, f -> {
                    f.peer.access().putUser(f.name, List.of());
                    return f.client.access().newToken(f.name).user().equals(f.name);
                }),
                call(
                        "new-token-of-unknown-user",
                        "user_not_found",
                        f -> f.client.access().newToken(f.name)),
                call("tokens", 1, f -> {
                    f.peer.access().putUser(f.name, List.of());
                    f.peer.access().newToken(f.name);
                    return f.client.access().tokens(f.name).size();
                }),
                call("delete-token", true, f -> {
                    f.peer.access().putUser(f.name, List.of());
                    return f.client
                            .access()
                            .deleteToken(String.valueOf(
                                    f.peer.access().newToken(f.name).id()));
                }));
    }

    static List<Scenario> rolesAndUsers() {
        return List.of(
                call(
                        "put-role",
                        1,
                        f -> f.client
                                .access()
                                .putRole(Role.named(f.name).with(f.name, Right.READ))
                                .grants()
                                .size()),
                call("roles", false, f -> {
                    f.peer.access().putRole(Role.named(f.name));
                    return f.client.access().roles().isEmpty();
                }),
                call("delete-role", true, f -> {
                    f.peer.access().putRole(Role.named(f.name));
                    return f.client.access().deleteRole(f.name);
                }),
                call("delete-role-in-use", "role_in_use", f -> {
                    f.peer.access().putRole(Role.named(f.name));
                    f.peer.access().putUser(f.name, List.of(f.name));
                    return f.client.access().deleteRole(f.name);
                }),
                call(
                        "put-user",
                        0,
                        f -> f.client
                                .access()
                                .putUser(f.name, List.of())
                                .roles()
                                .size()),
                call(
                        "put-user-with-unknown-role",
                        "role_not_found",
                        f -> f.client.access().putUser(f.name, List.of(f.name))),
                call("users", false, f -> f.client.access().users().isEmpty()),
                call("delete-user", true, f -> {
                    f.peer.access().putUser(f.name, List.of());
                    return f.client.access().deleteUser(f.name);
                }),
                call("delete-unknown-user", false, f -> f.client.access().deleteUser(f.name)));
    }

    static List<Scenario> pastReads() {
        return List.of(
                call("past-get", 1, f -> {
                    f.peer.put(f.present, "2");
                    return f.either(
                                    () -> f.client.at(f.revision).get(f.present),
                                    () -> f.client.at(f.revision).getAsync(f.present))
                            .orElseThrow()
                            .valueText();
                }),
                call(
                        "past-list-page",
                        1,
                        f -> f.either(
                                        () -> f.client.at(f.revision).listPage(f.listing()),
                                        () -> f.client.at(f.revision).listPageAsync(f.listing()))
                                .items()
                                .size()),
                call(
                        "past-list",
                        1,
                        f -> f.client.at(f.revision).list(f.listing()).count()),
                call(
                        "past-count",
                        1,
                        f -> f.either(
                                        () -> f.client.at(f.revision).count(f.listing()),
                                        () -> f.client.at(f.revision).countAsync(f.listing()))
                                .keys()),
                call("versions", 2, f -> {
                    f.peer.put(f.present, "2");
                    return f.client.history().versions(f.present).count();
                }),
                call("versions-page", 2, f -> {
                    f.peer.put(f.present, "2");
                    return f.either(
                                    () -> f.client.history().versionsPage(Key.of(f.present), 10, null),
                                    () -> f.client.history().versionsPageAsync(Key.of(f.present), 10, null))
                            .items()
                            .size();
                }),
                call("timed-versions-page", 2, f -> {
                    f.peer.put(f.present, "2");
                    return f.client
                            .history()
                            .timedVersionsPage(Key.of(f.present), 10, null)
                            .items()
                            .size();
                }),
                call("pin", true, f -> f.client.history().pin().revision() >= f.revision),
                call(
                        "revision-at-time",
                        true,
                        f -> f.client.history().at(Instant.now()).revision() > 0),
                call(
                        "time-of-revision",
                        true,
                        f -> f.client.history().timeOf(f.revision).isPresent()));
    }

    static List<Scenario> history() {
        return List.of(
                call(
                        "history-status",
                        true,
                        f -> f.either(
                                        () -> f.client.history().status(),
                                        () -> f.client.history().statusAsync())
                                .enabled()),
                exclusive("enable-history", true, f -> {
                    f.peer.history().disable();
                    return f.client.history().enable().enabled();
                }),
                exclusive("disable-history", false, f -> {
                    f.peer.history().enable();
                    return f.client.history().disable().enabled();
                }),
                exclusive("compact-history", true, f -> {
                    f.peer.history().enable();
                    long revision = f.peer.put(f.present, "2").modRevision();
                    return f.client.history().compact(revision).oldest() == revision;
                }),
                exclusive("advance-revision", true, f -> {
                    long revision = f.peer.put(f.present, "2").modRevision() + 100;
                    return f.client.history().advance(revision).revision() >= revision;
                }),
                exclusive("past-get-compacted", "compacted", f -> {
                    f.peer.history().enable();
                    f.peer.history().compact(f.peer.put(f.present, "2").modRevision());
                    return f.either(
                            () -> f.client.at(f.revision).get(f.present),
                            () -> f.client.at(f.revision).getAsync(f.present));
                }));
    }

    /** Returns false while the server still works on a backup whose response was lost. */
    private static boolean backUp(Fixture f) throws IOException, InterruptedException {
        try {
            return f.client.backup(OutputStream.nullOutputStream()) > 0;
        } catch (NotAppliedException rejected) {
            if (rejected.code().equals("busy")) {
                return false;
            }
            throw rejected;
        }
    }
}
