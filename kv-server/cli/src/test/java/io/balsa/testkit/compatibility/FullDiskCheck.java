package io.balsa.testkit.compatibility;

import io.balsa.kv.CommandVersions;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Fills a small file system through a server, and frees it by deleting keys. Mounting the file system requires root. */
public final class FullDiskCheck implements AutoCloseable {
    private static final int DISK_MIB = 400;
    private static final int VALUE_BYTES = 100 << 10;
    private static final int BURST_PUTS = 32;
    private static final String CHECKPOINT_WAITS = "Retrying until disk space is available";

    private final KvHttp http = new KvHttp();
    private final Path disk;
    private final Path log;
    private int keys;

    public FullDiskCheck(Path work) throws IOException {
        disk = Files.createDirectories(work.resolve("disk"));
        log = work.resolve("full-disk.log");
    }

    /** Returns false if the file system cannot be mounted. */
    public boolean mount() throws IOException {
        return run("mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "tmpfs", disk.toString());
    }

    /** Upgrades a server with history whose disk is full, although the new command version adds a log entry. */
    public static void upgradeFrom(Build released, Build current, Path work) throws IOException, InterruptedException {
        try (FullDiskCheck check = mounted(work)) {
            ServerProcess old = check.start(released);
            int keys = check.fill(old, true);
            old.kill();
            ServerProcess server = check.start(current);
            check.awaitCommandVersion(server, CommandVersions.UNRECORDED_VALUES);
            check.verify(server, 0, keys);
            check.delete(server, keys / 4, keys);
            check.awaitWrites(server);
            check.fillAgain(server);
            check.verify(server, 0, keys / 4);
            server.kill();
        }
    }

    private static FullDiskCheck mounted(Path work) throws IOException {
        FullDiskCheck check = new FullDiskCheck(work);
        if (!check.mount()) {
            throw new AssertionError("cannot mount a tmpfs; this check requires root");
        }
        return check;
    }

    private void awaitCommandVersion(ServerProcess server, int version) throws IOException, InterruptedException {
        Wait.until(
                "command version " + version,
                () -> String.valueOf(version).equals(http.status(server.http()).get("commandVersion")));
    }

    /**
     * Lets a release block its own checkpoints by deleting keys, and requires the current build to recover that data
     * directory.
     */
    public static void recoverFrom(Build released, Build current, Path work) throws IOException, InterruptedException {
        try (FullDiskCheck check = mounted(work)) {
            ServerProcess old = check.start(released);
            check.fill(old, true);
            int deleted = 0;
            while (check.http.delete(old.http(), key(deleted)) == KvHttp.Outcome.APPLIED) {
                if (++deleted == check.keys) {
                    throw new AssertionError(released.name() + " was not blocked by the deletes");
                }
            }
            if (!check.hasWaitedForSpace()) {
                throw new AssertionError(released.name() + " failed for another reason than a full disk");
            }
            old.kill();
            ServerProcess server = check.start(current);
            int kept = check.keys / 8;
            check.delete(server, deleted, check.keys - kept);
            check.awaitWrites(server);
            check.verify(server, check.keys - kept, check.keys);
            check.fillAgain(server);
            server.kill();
        }
    }

    public ServerProcess start(Build build) throws IOException, InterruptedException {
        ServerProcess server = build.server("n1", data(), log);
        Build.start(server);
        return server;
    }

    /** Returns the data directory of a server on this disk. */
    public Path data() {
        return disk.resolve("data");
    }

    /** Writes new keys until a write is rejected for lack of space, and returns their number. */
    public int fill(ServerProcess server, boolean withHistory) throws IOException, InterruptedException {
        if (withHistory) {
            Exchange.of("PUT /v1/history", "{\"enabled\":true}").succeedAt(server);
        }
        keys = 0;
        while (put(server, key(keys), value(keys))) {
            keys++;
        }
        return keys;
    }

    /** Sends bursts of large puts until one is rejected for lack of space. Returns the number of keys that may exist. */
    public int flood(ServerProcess server) throws IOException, InterruptedException {
        String value = "x".repeat(1_000_000);
        int rejections = http.rejections("space_quota");
        keys = 0;
        Wait.until("the disk is full", () -> {
            List<CompletableFuture<KvHttp.Outcome>> burst = Stream.generate(
                            () -> http.putAsync(server.http(), key(keys++), value))
                    .limit(BURST_PUTS)
                    .toList();
            burst.forEach(CompletableFuture::join);
            return http.rejections("space_quota") > rejections;
        });
        return keys;
    }

    /** Checks that the recovered space is usable, and that writes are rejected again when it runs out. */
    public void fillAgain(ServerProcess server) throws IOException, InterruptedException {
        int written = 0;
        while (put(server, "again/" + written, value(written))) {
            written++;
        }
        if (written == 0) {
            throw new AssertionError("no space was recovered");
        }
    }

    /** Retries a put while the server is busy. Returns false if it is rejected for lack of space. */
    private boolean put(ServerProcess server, String key, String value) throws IOException, InterruptedException {
        int rejections = http.rejections("space_quota");
        Wait.until(
                key + " is written or rejected",
                () -> http.put(server.http(), key, value) == KvHttp.Outcome.APPLIED
                        || http.rejections("space_quota") > rejections);
        return http.rejections("space_quota") == rejections;
    }

    public void delete(ServerProcess server, int from, int to) throws IOException, InterruptedException {
        for (int i = from; i < to; i++) {
            String key = key(i);
            if (http.delete(server.http(), key) != KvHttp.Outcome.APPLIED) {
                Wait.until(key + " is deleted", () -> http.delete(server.http(), key) == KvHttp.Outcome.APPLIED);
            }
        }
    }

    public void awaitWrites(ServerProcess server) throws IOException, InterruptedException {
        Wait.until("writes resume", () -> http.put(server.http(), "resumed", "x") == KvHttp.Outcome.APPLIED);
    }

    /** Checks that these keys kept their values when segment cleaning moved them. */
    public void verify(ServerProcess server, int from, int to) {
        for (int i = from; i < to; i++) {
            if (!http.get(server.http(), key(i), "linearizable").join().body().contains(value(i))) {
                throw new AssertionError(key(i) + " has lost its value");
            }
        }
    }

    boolean hasWaitedForSpace() throws IOException {
        return Files.readString(log).contains(CHECKPOINT_WAITS);
    }

    private static String key(int number) {
        return "k/" + (1_000_000 + number);
    }

    private static String value(int number) {
        return Long.toHexString(new Random(number).nextLong() | Long.MIN_VALUE).repeat(VALUE_BYTES / 16);
    }

    private static boolean run(String... command) throws IOException {
        return new ProcessBuilder(List.of(command))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .onExit()
                        .join()
                        .exitValue()
                == 0;
    }

    @Override
    public void close() throws IOException {
        var _ = run("umount", "-l", disk.toString());
    }
}
