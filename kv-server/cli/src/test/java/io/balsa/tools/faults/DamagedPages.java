package io.balsa.tools.faults;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Flips bits and zeroes pages in the files of a stopped server. Unless only unused space was hit, the server must
 * quarantine its store and resync automatically. It must never serve corrupt data, and the cluster must stay available.
 */
final class DamagedPages implements Scenario {
    private static final int PAGE_BYTES = 4096;
    private static final int FLIPS = 3;

    private final Random random = new Random(1);

    /** The same server in all rounds, because it may still be a learner when the next round starts. */
    private String victimId = "";

    private enum Damage {
        LOG_BITS("log"),
        STATE_BITS("state"),
        LOG_PAGE("log"),
        STATE_PAGE("state"),
        VALUES("state");

        final String directory;

        Damage(String directory) {
            this.directory = directory;
        }
    }

    @Override
    public String name() {
        return "damaged-pages";
    }

    @Override
    public String description() {
        return "bits are flipped and pages zeroed in log/ and state/ of a stopped server: it recovers and serves no corrupt data";
    }

    @Override
    public PlantedBug control() {
        return PlantedBug.NO_CHECKSUMS;
    }

    @Override
    public String expectedControlFailure() {
        return "an unexpected value";
    }

    @Override
    public void round(Trial trial, int number) throws IOException, InterruptedException {
        ProcessCluster cluster = trial.cluster();
        if (number == 0) {
            victimId = "n" + (1 + random.nextInt(3));
        }
        ServerProcess victim = cluster.servers().stream()
                .filter(server -> server.id().equals(victimId))
                .findFirst()
                .orElseThrow();
        Damage damage = trial.isControl() ? Damage.VALUES : Damage.values()[number % Damage.values().length];
        Path file =
                trial.testbed().disk(victim).data().resolve(damage.directory).resolve("data.mdb");
        trial.load().awaitAcknowledged(50);
        awaitCheckpoint(
                trial, trial.testbed().disk(victim).data().resolve("state").resolve("data.mdb"));
        victim.kill();
        trial.testbed().expectCorruption(victim);
        String where = damage(file, damage);
        trial.load().awaitAcknowledged(50);
        int before = victim.logged().length();
        cluster.start(List.of(victim));
        trial.load().awaitAcknowledged(50);
        trial.load().stop();
        verify(trial, victim, where);
        boolean found = victim.logged().substring(before).contains(" quarantined its corrupt store in ");
        String what = damage.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        trial.count("damage (" + what + "): " + (found ? "quarantined and resynced" : "only unused space was hit"));
        trial.restartLoad();
        Testbed.await(victim + " is a voter again", () -> isVoter(victim.logged()));
        deleteQuarantinedStores(trial.testbed().disk(victim).data());
        trial.load().awaitAcknowledged(50);
    }

    /** Returns whether the last membership in the server's log has no learner. */
    private static boolean isVoter(String log) {
        String[] memberships = log.split("membership is now ", -1);
        return memberships.length > 1
                && !memberships[memberships.length - 1]
                        .lines()
                        .findFirst()
                        .orElse("")
                        .contains("(learner)");
    }

    /** Cleans up as an operator would, because a server keeps only a few quarantined stores. */
    private static void deleteQuarantinedStores(Path data) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> stores = Files.newDirectoryStream(data, "set-aside-*")) {
            for (Path store : stores) {
                try (Stream<Path> walk = Files.walk(store)) {
                    walk.sorted(Comparator.reverseOrder()).forEach(files::add);
                }
            }
        }
        for (Path each : files) {
            Files.delete(each);
        }
    }

    /**
     * Waits until a checkpoint contains a key that is never written again, so that log replay cannot hide its
     * corruption.
     */
    private static void awaitCheckpoint(Trial trial, Path state) throws InterruptedException {
        String value = trial.writeNewKey(trial.cluster().servers()).value(1);
        List<byte[]> metaBefore = new ArrayList<>();
        Testbed.await("a checkpoint with " + value, () -> {
            byte[] content = Files.readAllBytes(state);
            byte[] meta = Arrays.copyOf(content, 2 * PAGE_BYTES);
            if (offsets(content, value).isEmpty()) {
                metaBefore.clear();
                metaBefore.add(meta);
                return false;
            }
            // LMDB writes the value's page first, and commits by updating a meta page.
            return metaBefore.isEmpty() || !Arrays.equals(meta, metaBefore.get(0));
        });
    }

    /**
     * Checks all data against the history. Retries, because a server may detect the corruption only during these reads.
     */
    private static void verify(Trial trial, ServerProcess victim, String where) throws InterruptedException {
        int before = trial.history().violations().size();
        Testbed.await("the content of all servers, after damage: " + where, () -> {
            if (!victim.isAlive()) {
                throw new AssertionError(victim + " exited with code " + victim.awaitExit() + " after " + where);
            }
            try {
                trial.testbed().verify(trial.cluster().servers());
                return true;
            } catch (IOException noResponse) {
                return false;
            }
        });
        if (trial.history().violations().size() > before) {
            trial.history().violation("incorrect data after corruption: " + victim + ": " + where);
        }
    }

    /** Corrupts the file, and returns a description of the changes. */
    private String damage(Path file, Damage damage) throws IOException {
        byte[] content = Files.readAllBytes(file);
        List<Integer> offsets = new ArrayList<>();
        switch (damage) {
            case LOG_BITS, STATE_BITS -> {
                for (int i = 0; i < FLIPS; i++) {
                    int at = randomUsedPage(content) * PAGE_BYTES + random.nextInt(PAGE_BYTES);
                    content[at] ^= (byte) (1 << random.nextInt(8));
                    offsets.add(at);
                }
            }
            case LOG_PAGE, STATE_PAGE -> {
                int at = randomUsedPage(content) * PAGE_BYTES;
                Arrays.fill(content, at, at + PAGE_BYTES, (byte) 0);
                offsets.add(at);
            }
            case VALUES -> {
                // Flip a bit in the padding of each value, such as "load/7#12#xx…", and leave the keys intact.
                for (int at : offsets(content, "#x")) {
                    content[at + 1] ^= 1;
                    offsets.add(at + 1);
                }
            }
        }
        Files.write(file, content);
        return file + ": " + damage + " at " + offsets.subList(0, Math.min(5, offsets.size()));
    }

    /** Returns the number of a random page that is not all zeros. */
    private int randomUsedPage(byte[] content) {
        while (true) {
            int page = random.nextInt(content.length / PAGE_BYTES);
            for (int at = page * PAGE_BYTES; at < (page + 1) * PAGE_BYTES; at++) {
                if (content[at] != 0) {
                    return page;
                }
            }
        }
    }

    private static List<Integer> offsets(byte[] content, String text) {
        byte[] wanted = text.getBytes(StandardCharsets.UTF_8);
        List<Integer> offsets = new ArrayList<>();
        for (int at = 0; at + wanted.length <= content.length; at++) {
            int matched = 0;
            while (matched < wanted.length && content[at + matched] == wanted[matched]) {
                matched++;
            }
            if (matched == wanted.length) {
                offsets.add(at);
            }
        }
        return offsets;
    }
}
