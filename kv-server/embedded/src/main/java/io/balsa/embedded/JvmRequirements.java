package io.balsa.embedded;

import java.util.List;

/** Explains which JVM option a failed start needs. A JDK with its default options needs none. */
final class JvmRequirements {
    private static final List<String> MODULES =
            List.of("java.logging", "java.management", "java.naming", "jdk.management", "jdk.unsupported");

    private JvmRequirements() {}

    static void checkModules(String id) {
        List<String> missing = MODULES.stream()
                .filter(module -> ModuleLayer.boot().findModule(module).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            throw new NodeFailedException(
                    id + " cannot start: JDK modules are missing; pass --add-modules=" + String.join(",", missing)
                            + " to java, or to jlink for a custom runtime",
                    null);
        }
    }

    /** Returns the exception for a failed start. */
    static NodeFailedException explain(String id, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnsatisfiedLinkError || cause instanceof IllegalCallerException) {
                return new NodeFailedException(
                        id + " cannot start: a native library cannot be loaded. Set the JVM option"
                                + " --enable-native-access=ALL-UNNAMED. If the data directory is mounted noexec, set"
                                + " -Dlmdbjava.extract.dir and -Djffi.extract.dir to a directory that is not",
                        cause);
            }
        }
        return NodeFailedException.of(id + " cannot start", failure);
    }
}
