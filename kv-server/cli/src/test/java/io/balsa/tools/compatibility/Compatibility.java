package io.balsa.tools.compatibility;

import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.FullDiskCheck;
import io.balsa.testkit.compatibility.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The entry point of {@code kv-server/compatibility}, for checks that need a released build. */
public final class Compatibility {
    private Compatibility() {}

    /**
     * Runs one check or recording.
     *
     * @param arguments the action, the released commit, its jar, the current jar, and an empty working directory
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        String commit = arguments[1];
        Build released = Build.of(commit, Path.of(arguments[2]));
        Build current = Build.of("the current build", Path.of(arguments[3]));
        Path work = Path.of(arguments[4]);
        Build.killServersOnExit();
        if (arguments[0].equals("record")) {
            record(released, work, Releases.folder(commit));
        } else if (arguments[0].equals("full-disk")) {
            FullDiskCheck.upgradeFrom(released, current, work);
            System.out.println("the server was upgraded on a full disk, and deletes freed it");
        } else if (arguments[0].equals("blocked-disk")) {
            FullDiskCheck.recoverFrom(released, current, work);
            System.out.println("the full data directory was recovered");
        } else {
            upgrade(released, current, work.resolve("plain"), true, Path.of(arguments[2]));
            upgrade(released, current, work.resolve("used"), false, Path.of(arguments[2]));
        }
    }

    private static void record(Build released, Path work, Path folder) throws IOException, InterruptedException {
        Recorder recorder = new Recorder(released, Files.createDirectories(work));
        for (String scenario : Releases.SCENARIOS) {
            recorder.recordExchanges(Releases.REQUESTS.resolve(scenario));
        }
        recorder.recordClusterExchanges(Releases.REQUESTS);
        if (Files.notExists(folder)) {
            recorder.recordStopped(folder);
            recorder.recordKilled(folder);
            recorder.recordBackup(folder);
        }
        if (Files.notExists(folder.resolve("cluster.http"))) {
            ClusterRecorder.record(released, Files.createDirectories(work.resolve("unequal")), folder);
        }
    }

    private static void upgrade(Build released, Build current, Path work, boolean isPlain, Path releasedJar)
            throws IOException, InterruptedException {
        List<String> violations;
        try (RollingUpgrade upgrade = new RollingUpgrade(released, current, Files.createDirectories(work))) {
            violations = upgrade.run(isPlain);
            MixedClients.check(releasedJar, upgrade.endpoints());
            System.out.println(
                    "the released client worked with the new servers, and shared its recipes with a new client");
        }
        violations.stream().limit(20).forEach(System.out::println);
        if (!violations.isEmpty()) {
            System.out.println("FAILED: " + violations.size() + " violations");
            System.exit(1);
        }
        System.out.println("nothing was lost, and writes resumed after every restart");
    }
}
