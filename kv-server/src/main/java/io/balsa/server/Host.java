package io.balsa.server;

import java.io.PrintStream;

/**
 * What a server gets from the process that it runs in.
 *
 * @param memoryBytes the budget from which the limits of request and response buffers are derived
 * @param console where a generated operator token is printed
 * @param onFatalError halts the process; if it returns, the server stops only itself
 * @param isGuest whether the JVM belongs to an application
 */
public record Host(long memoryBytes, PrintStream console, Runnable onFatalError, boolean isGuest) {
    /** Returns a host that outlives its server. */
    public static Host guest(long memoryBytes) {
        return new Host(memoryBytes, System.out, () -> {}, true);
    }
}
