package io.balsa.port.http.support;

import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Route;

/** The permission that a route requires when authentication is enabled. */
public enum RoutePermission implements Route.Permission {
    NOTHING("no permission"),

    // ClusterAuthorizer checks these before the handler runs.
    USER("a valid token or client certificate"),
    VIEW("the cluster permission 'view'"),
    BACKUP("the cluster permission 'backup'"),

    // The handler must check these, with ClusterAuthorizer or the state machine, after it has parsed the request.
    OPERATE("the cluster permission 'operate'"),
    WATCH("'watch' on every key and prefix, and 'watch' or 'lock' on every lock"),

    // The state machine checks these when it executes the command or query.
    READ("'read' on the key or on the entire range"),
    WRITE(
            "'write' on each key that it changes, 'read' on each that it reads, and access to any lease or lock that it uses"),
    READ_LOCK("'read' or 'lock' on the name, and 'lock' to wait for it"),
    LOCK("'lock' on the name"),
    GRANT_LEASE("'write' or 'lock' on any prefix"),
    READ_LEASE("ownership of the lease"),
    CHANGE_LEASE("ownership of the lease, 'write' on its keys and 'lock' on its lock");

    private final String description;

    RoutePermission(String description) {
        this.description = description;
    }

    /** Explains a denial. The text depends only on the user and the route, so it reveals nothing about stored data. */
    Problem deniedTo(String user) {
        return Problems.forbidden(
                "user '" + user + "' lacks a permission: this request needs " + description + "; nothing was changed");
    }
}
