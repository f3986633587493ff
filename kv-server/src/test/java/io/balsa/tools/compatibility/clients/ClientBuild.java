package io.balsa.tools.compatibility.clients;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/** The Java client in a {@code kv-server.jar}, isolated from the clients of other builds. */
record ClientBuild(String name, ClassLoader loader) {
    static ClientBuild load(String name, Path jar) throws IOException {
        ClassLoader shared = new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String type) throws ClassNotFoundException {
                return type.equals(ComparedClient.class.getName()) ? ComparedClient.class : super.findClass(type);
            }
        };
        URL adapter = ClientAdapter.class.getProtectionDomain().getCodeSource().getLocation();
        return new ClientBuild(name, new URLClassLoader(new URL[] {jar.toUri().toURL(), adapter}, shared));
    }

    ComparedClient connect(String endpoint, String token, boolean discovery) throws ReflectiveOperationException {
        return loader.loadClass(ClientAdapter.class.getName())
                .asSubclass(ComparedClient.class)
                .getConstructor(String.class, String.class, boolean.class)
                .newInstance(endpoint, token, discovery);
    }
}
