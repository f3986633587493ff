package io.balsa.tools.compatibility.outages;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Java client that a class loader provides. */
record ClientBuild(String name, ClassLoader loader) {
    Application connect(List<String> endpoints, @Nullable Duration deadline) throws ReflectiveOperationException {
        return loader.loadClass(ClientApplication.class.getName())
                .asSubclass(Application.class)
                .getConstructor(List.class, Duration.class)
                .newInstance(endpoints, deadline);
    }
}
