package io.balsa.damage;

import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.storage.Shrink;
import io.balsa.storage.state.BufferedState;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data directories of real servers that have acknowledged three writes. In a cluster, n3 lacks the last write.
 *
 * @param older the directories after the first write
 * @param crashed the last write is only in {@code log/tail}, and the log is complete
 * @param stopped the last write is in the log and the state, and the log is compacted beyond {@code older}
 */
record Recording(List<LocalNode> nodes, List<Image> older, List<Image> crashed, List<Image> stopped) {
    static final String FIRST = "the-first-write";
    static final String SECOND = "the-second-write";
    static final String LAST = "the-last-write";

    /** With a minimum of free space, a server creates its reserve file. */
    private static final String RESERVE = "--min-free-mb=64";

    static Recording make(Path directory, int size) throws Exception {
        List<LocalNode> nodes = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            nodes.add(new LocalNode(directory, "n" + id));
        }
        List<LocalNode> majority = nodes.subList(0, size / 2 + 1);
        try {
            write(nodes, nodes, FIRST);
            List<Image> older = stop(nodes);
            write(nodes, nodes, SECOND);
            List<Image> before = stop(nodes);
            // Compact only this far, so that the logs continue the state of every server.
            Image earliest = Image.of(Collections.min(nodes, Comparator.comparingLong(Recording::appliedIndex)).data);

            write(nodes, majority, LAST);
            majority.forEach(LocalNode::kill);
            List<Image> crashed = stop(nodes);
            for (int i = 0; i < majority.size(); i++) {
                // Undo a checkpoint that may have come before the crash.
                crashed.set(i, crashed.get(i).with(Image.STATE, before.get(i)));
                before.get(i).with(Image.STATE, earliest).writeTo(nodes.get(i).data);
                Shrink.run(nodes.get(i).data);
            }

            write(nodes, majority, LAST);
            return new Recording(nodes, older, crashed, stop(nodes));
        } finally {
            nodes.forEach(LocalNode::kill);
        }
    }

    private static long appliedIndex(LocalNode node) {
        try (BufferedState state =
                BufferedState.open(node.data.resolve("state"), 1 << 30, 1 << 20, System::nanoTime, nanos -> {})) {
            return state.lastApplied();
        }
    }

    private static void write(List<LocalNode> nodes, List<LocalNode> running, String key) throws Exception {
        for (LocalNode node : running) {
            node.start(LocalNode.peers(nodes.toArray(LocalNode[]::new)), RESERVE, "--preset=standard");
        }
        try (BalsaClient client = running.get(0).client().build()) {
            // A stall or an election may leave the outcome unknown. Only an acknowledged write counts.
            await().atMost(LocalNode.WAIT_MAX)
                    .ignoreExceptionsInstanceOf(UnknownOutcomeException.class)
                    .untilAsserted(() -> client.put(key, key));
        }
        for (LocalNode node : running) {
            Trial.until(() -> Trial.read(node.url).filter(keys -> keys.contains(key)));
        }
    }

    private static List<Image> stop(List<LocalNode> nodes) throws IOException {
        List<Image> images = new ArrayList<>();
        for (LocalNode node : nodes) {
            node.stop();
            images.add(Image.of(node.data));
        }
        return images;
    }

    /** Returns whether some server once had exactly this version of the file. */
    boolean isGenuine(String file, Image image) {
        return Stream.of(older, crashed, stopped).flatMap(List::stream).anyMatch(known -> known.hasSame(file, image));
    }
}
