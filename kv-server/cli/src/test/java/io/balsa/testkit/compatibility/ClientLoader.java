package io.balsa.testkit.compatibility;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/** Loads the test classes again, together with the Java client of another build. */
public final class ClientLoader {
    private ClientLoader() {}

    /** Returns a loader for the client in a {@code kv-server.jar}. It has only the JDK in common with the caller. */
    public static ClassLoader of(Path jar) throws IOException {
        URL tests = ClientLoader.class.getProtectionDomain().getCodeSource().getLocation();
        return new URLClassLoader(new URL[] {jar.toUri().toURL(), tests}, ClassLoader.getPlatformClassLoader());
    }
}
