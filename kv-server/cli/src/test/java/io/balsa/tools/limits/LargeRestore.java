package io.balsa.tools.limits;

import io.balsa.client.BalsaClient;
import io.balsa.kv.LeaseCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Fills a server with the most leases and a full history of deleted keys. Then checks that {@code balsa restore} and
 * {@code balsa recover} succeed in the memory of a server. Arguments: the cluster's directory, its first port, its
 * script, and the launcher.
 */
public final class LargeRestore {
    private static final int BATCH_KEYS = 1_000;
    private static final Pattern CREATED = Pattern.compile("\"status\":20[01]");

    private LargeRestore() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        LocalCluster cluster = new LocalCluster(directory, Integer.parseInt(arguments[1]));
        Path backup = directory.resolve("backup");
        try (BalsaClient client = cluster.connect();
                OutputStream file = Files.newOutputStream(backup)) {
            fill(cluster, client);
            client.backup(file);
            check("the server", cluster.residentMebibytes());
        }
        run(arguments[2], "--dir", arguments[0], "down");

        String launcher = arguments[3];
        String raft = "--raft=127.0.0.1:" + arguments[1];
        check(
                "restore",
                run(
                        launcher,
                        "restore",
                        backup.toString(),
                        "--data-dir=" + directory.resolve("restored"),
                        raft,
                        "--long-revisions"));
        check(
                "recover",
                run(
                        launcher,
                        "recover",
                        "--data-dir=" + cluster.directory(1).resolve("data"),
                        raft,
                        "--yes",
                        "--long-revisions"));
    }

    private static void fill(LocalCluster cluster, BalsaClient client) throws IOException, InterruptedException {
        long leases = 0;
        for (int batch = 0; leases < LeaseCommand.LEASES_MAX; batch++) {
            leases += putKeys(cluster, "session/" + batch, ",\"ttl\":\"1d\"");
        }
        System.out.println("limits: created " + leases + " leases");
        long start = client.history().enable().oldest();
        for (int batch = 0; client.history().status().oldest() == start; batch++) {
            putKeys(cluster, "queue/" + batch + "x".repeat(200), "");
            client.deletePrefix("queue/");
        }
    }

    /** Sends a batch of puts, and returns the number of keys that it has created. */
    private static long putKeys(LocalCluster cluster, String prefix, String moreFields)
            throws IOException, InterruptedException {
        String puts = Cases.batch(
                BATCH_KEYS,
                i -> "{\"op\":\"put\",\"value\":\"v\",\"key\":\"" + prefix + "/" + i + "\"" + moreFields + "}");
        String response = cluster.request(cluster.nativePort(0), "POST", "/v1/batch?timeout=30s", puts);
        long created = CREATED.matcher(response).results().count();
        if (created == 0) {
            throw new AssertionError(response);
        }
        return created;
    }

    /** Runs a command that must succeed, and returns the peak of its anonymous memory in MiB. */
    private static long run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long peak = 0;
        while (!process.waitFor(20, TimeUnit.MILLISECONDS)) {
            peak = Math.max(peak, anonymousMebibytes(process));
        }
        if (process.exitValue() != 0) {
            throw new AssertionError(String.join(" ", command) + " exited with " + process.exitValue());
        }
        return peak;
    }

    private static long anonymousMebibytes(Process process) {
        try {
            return LocalCluster.number(Files.readString(Path.of("/proc/" + process.pid(), "status")), "RssAnon:") >> 10;
        } catch (IOException | IllegalStateException exited) {
            return 0;
        }
    }

    private static void check(String process, long mebibytes) {
        System.out.println("limits: " + process + " used " + mebibytes + " MiB");
        if (mebibytes == 0 || mebibytes > LocalCluster.MEMORY_MEBIBYTES) {
            throw new AssertionError("expected 1 to " + LocalCluster.MEMORY_MEBIBYTES + " MiB");
        }
    }
}
