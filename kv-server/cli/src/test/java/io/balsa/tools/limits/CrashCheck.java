package io.balsa.tools.limits;

import io.balsa.testkit.FailureMonitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs after each suite, and exits with 1 if a server has exited or logged a failure. Arguments: the cluster's directory and its
 * first port.
 */
public final class CrashCheck {
    private CrashCheck() {}

    public static void main(String[] arguments) throws IOException {
        LocalCluster cluster = new LocalCluster(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
        boolean passed = true;
        for (int server = 1; server <= LocalCluster.SIZE; server++) {
            String log = Files.readString(cluster.directory(server).resolve("server.log"));
            for (String failure : FailureMonitor.inLog(log, List.of(FailureMonitor.LOW_SPACE))) {
                System.out.println("FAILED: n" + server + " logged: " + failure);
                passed = false;
            }
        }
        cluster.requireNoExit();
        System.exit(passed ? 0 : 1);
    }
}
