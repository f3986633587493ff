package io.balsa.testkit;

import io.balsa.base.platform.Platform;
import java.io.IOException;

/** Ends child processes even if this JVM is killed, as by Surefire's timeout, and so skips its shutdown hooks. */
final class Orphans {
    private Orphans() {}

    /** Starts a shell that kills {@code child} once its pipe from this JVM is closed. */
    static void prevent(Process child) throws IOException {
        if (Platform.CURRENT == Platform.WINDOWS) {
            return;
        }
        Process guard = new ProcessBuilder("sh", "-c", "read -r line; kill -9 " + child.pid())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectErrorStream(true)
                .start();
        var _ = child.onExit().thenRun(guard::destroyForcibly); // Before the process ID can be reused.
    }
}
