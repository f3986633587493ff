package io.balsa.cli.doctor;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.cluster.Response;
import java.util.List;
import java.util.function.Function;

/**
 * Finds permissions that the etcd port of release 0.2.0 may have given away through the name {@code operator}. The state
 * does not record which API made a change, so a user named root, or a password, is taken as a sign of etcd's API.
 */
final class OperatorCheck {
    private static final String OPERATOR = "operator";
    private static final String ROOT = "root";
    private static final String MANUAL = "; see \"The name operator\" in docs/operating/security.md.";

    private OperatorCheck() {}

    /** Checks the response of {@code /v1/users}. {@code tokens} queries the tokens of a user. */
    static void run(Response users, Function<String, Response> tokens, Diagnosis diagnosis) {
        if (users.isDenied()) {
            diagnosis.fact("users", "not checked without the cluster permission 'operate'");
        }
        List<JsonObject> all = users.body().objects("items");
        boolean hasRoot = all.stream().anyMatch(user -> user.text("name").equals(ROOT));
        for (JsonObject user : all) {
            String name = user.text("name");
            if (name.equals(OPERATOR)) {
                checkOperator(tokens.apply(name), hasRoot, diagnosis);
            } else if (!name.equals(ROOT)
                    && user.contains("roles", OPERATOR)
                    && (hasRoot || hasPassword(tokens.apply(name)))) {
                diagnosis.finding(
                        "operator-role",
                        "user " + name,
                        "the built-in role 'operator' gives this user all permissions; a setup script for etcd may have meant a role of its own",
                        "Revoke the role. If the user is an administrator, grant the role 'root' first" + MANUAL);
            }
        }
    }

    private static void checkOperator(Response tokens, boolean hasRoot, Diagnosis diagnosis) {
        if (hasPassword(tokens)) {
            diagnosis.finding(
                    "operator-user",
                    "user " + OPERATOR,
                    "the built-in user has all permissions and a password; a setup script for etcd may have meant a user of its own",
                    "Revoke the password, or delete the user" + MANUAL);
        } else if (hasRoot && tokens.isOk() && tokens.body().objects("items").isEmpty()) {
            diagnosis.finding(
                    "operator-user",
                    "user " + OPERATOR,
                    "the built-in user seems unused, but gives all permissions to any client certificate with its name",
                    "Delete the user, or give it a token if you use it" + MANUAL);
        }
    }

    private static boolean hasPassword(Response tokens) {
        return tokens.body().objects("items").stream()
                .anyMatch(token -> token.text("label").equals("password") && !token.has("created"));
    }
}
