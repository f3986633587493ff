package io.balsa.tools.compatibility.clients;

import io.balsa.testkit.compatibility.ClientLoader;
import java.io.IOException;
import java.nio.file.Path;

/** The Java client in a {@code kv-server.jar}, isolated from the clients of other builds. */
record ClientBuild(String name, ClassLoader loader) {
    static ClientBuild load(String name, Path jar) throws IOException {
        return new ClientBuild(name, ClientLoader.of(jar, ComparedClient.class));
    }

    ComparedClient connect(String endpoint, String token, boolean discovery) throws ReflectiveOperationException {
        return loader.loadClass(ClientAdapter.class.getName())
                .asSubclass(ComparedClient.class)
                .getConstructor(String.class, String.class, boolean.class)
                .newInstance(endpoint, token, discovery);
    }
}
