package io.balsa.port.http.server;

/** Exposes the name of the package-private {@link Connection} class to tests that search the heap for leaks. */
public final class ConnectionClass {
    public static final String NAME = Connection.class.getName();

    private ConnectionClass() {}
}
