package io.balsa.base.platform;

/** Chooses how {@link ProcessBuilder} starts processes. */
public final class ChildProcesses {
    /** This release of Java prints a deprecation warning for VFORK. */
    private static final int VFORK_DEPRECATED = 25;

    private ChildProcesses() {}

    /**
     * Avoids the JDK's {@code jspawnhelper}, which rejects a running JVM once Java is updated. Call it before the first
     * process is started. It affects the whole JVM, unless the user has chosen a mechanism.
     */
    public static void avoidSpawnHelper() {
        boolean hasVfork =
                Platform.CURRENT == Platform.LINUX && Runtime.version().feature() < VFORK_DEPRECATED;
        System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", hasVfork ? "VFORK" : "FORK");
    }
}
