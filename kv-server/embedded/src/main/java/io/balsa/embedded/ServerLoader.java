package io.balsa.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Loads the server and its libraries, isolated from the application's class path in both directions. They are resources
 * of this artifact (see {@code PackServer}), so this works from nested jars and needs no temporary file. All nodes in a
 * process share one loader.
 */
final class ServerLoader extends ClassLoader {
    private static final String ROOT = "/META-INF/balsa-server/";

    static {
        registerAsParallelCapable();
    }

    private static @Nullable ServerLoader instance;

    private ServerLoader() throws IOException {
        super("balsa-server", getPlatformClassLoader());
        try (InputStream manifest = ServerLoader.class.getResourceAsStream(ROOT + "META-INF/MANIFEST.MF")) {
            if (manifest == null) {
                throw new IOException(
                        "the resources in " + ROOT + " of balsa-embedded are missing from the class path");
            }
            // The server reads its version from these packages.
            String version =
                    new Manifest(manifest).getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION);
            definePackage("io.balsa.server", null, null, null, "Balsa", version, null, null);
        }
    }

    static synchronized ServerLoader get() throws IOException {
        if (instance == null) {
            instance = new ServerLoader();
        }
        return instance;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        // Reading from a nested jar may fail on an interrupted thread, and the JVM would remember that failure.
        boolean interrupted = Thread.interrupted();
        try (InputStream in = ServerLoader.class.getResourceAsStream(ROOT + name.replace('.', '/') + ".classdata")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length, ServerLoader.class.getProtectionDomain());
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    protected @Nullable URL findResource(String name) {
        return ServerLoader.class.getResource(ROOT + name);
    }

    @Override
    protected Enumeration<URL> findResources(String name) {
        URL found = findResource(name);
        return Collections.enumeration(found == null ? List.of() : List.of(found));
    }
}
