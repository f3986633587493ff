package io.balsa.cli.launch;

import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.report.health.Finding;
import io.balsa.storage.StoreCopy;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.UnreadableFileException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reports the damaged and quarantined stores in a data directory for {@code balsa doctor}. Changes nothing. */
final class StoreCheck {
    private static final String QUARANTINED = "store-set-aside";

    private StoreCheck() {}

    static List<Finding> run(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try {
            return DataDirectory.isInUse(directory) ? whileRunning(directory) : whileStopped(directory);
        } catch (IOException | UncheckedIOException | StorageException unreadable) {
            return List.of(new Finding(
                    Finding.NOT_CHECKED,
                    directory.toString(),
                    "the data cannot be verified: " + SingleNodeCluster.describe(unreadable),
                    "Run this as the server's user, and check the disk."));
        }
    }

    private static List<Finding> whileRunning(Path directory) {
        return DataDirectory.quarantinedStores(directory).stream()
                .map(
                        store -> new Finding(
                                QUARANTINED,
                                directory.resolve(store.name()).toString(),
                                "the server has quarantined this store",
                                "Check the cluster with --endpoints to see whether it is still needed. To find the newest copy, stop the server and check again."))
                .toList();
    }

    private static List<Finding> whileStopped(Path directory) throws IOException {
        List<StoreCopy> copies = StoreCopy.allIn(directory);
        List<String> problems = new ArrayList<>();
        try {
            if (DataDirectory.belongsToMember(directory)) {
                problems.addAll(copies.getFirst().damage());
            }
        } catch (CorruptStoreException | UnreadableFileException lostIdentity) {
            problems.add(String.valueOf(lostIdentity.getMessage()));
        }
        String name = problems.isEmpty() ? QUARANTINED : "store-damaged";
        copies.stream()
                .skip(1)
                .forEach(copy -> problems.add(
                        "the quarantined store " + copy.path().getFileName() + " " + copy.describe() + "."));
        if (problems.isEmpty()) {
            return List.of();
        }
        StoreCopy newest = StoreCopy.newest(copies);
        return List.of(new Finding(
                name,
                directory.toString(),
                String.join(" ", problems) + " The newest copy, " + newest.path() + ", " + newest.describe(),
                "Delete nothing. If files were only moved, put them back. If the other servers can elect a leader, start this one. Otherwise compare"
                        + " all servers, because even the last leader may lack acknowledged writes."
                        + " Use this dry run: balsa recover --data-dir " + directory
                        + " --raft HOST:PORT"));
    }
}
