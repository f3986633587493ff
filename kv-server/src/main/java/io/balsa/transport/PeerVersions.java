package io.balsa.transport;

import io.balsa.raft.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The command version that each peer last announced. It is remembered across restarts and shared between servers, so that
 * a member that is down does not block the first use of a feature. Thread-safe.
 */
public final class PeerVersions {
    private static final Pattern LINE = Pattern.compile("(n[1-9]\\d{0,8})=([1-9]\\d{0,2})");

    private final Map<NodeId, Integer> versions = new ConcurrentSkipListMap<>();
    private Consumer<List<String>> persist = lines -> {};

    /** Restores earlier {@link #lines}, and passes them to {@code persistLines} after each later change. */
    public synchronized void restore(List<String> stored, Consumer<List<String>> persistLines) {
        addUnknown(stored);
        persist = persistLines;
    }

    /** Takes the versions of unknown peers from another server's {@link #lines}, and ignores all other text. */
    public synchronized void addUnknown(List<String> lines) {
        for (String line : lines) {
            Matcher entry = LINE.matcher(line);
            if (entry.matches() && of(NodeId.parse(entry.group(1))) == 0) {
                announced(NodeId.parse(entry.group(1)), Integer.parseInt(entry.group(2)));
            }
        }
    }

    synchronized void announced(NodeId peer, int version) {
        if (of(peer) != version) {
            versions.put(peer, version);
            persist.accept(lines());
        }
    }

    /** Returns a peer's version, or 0 if it is unknown. */
    int of(NodeId peer) {
        return versions.getOrDefault(peer, 0);
    }

    public List<String> lines() {
        return versions.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList();
    }
}
