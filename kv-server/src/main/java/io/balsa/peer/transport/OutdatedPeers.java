package io.balsa.peer.transport;

import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/**
 * Tracks which {@code --peers} addresses are outdated because the member has since moved or been removed. An address in
 * {@code --peers} normally overrides the one in the membership, but an outdated address does not. Thread-safe.
 */
final class OutdatedPeers {
    private final TransportConfig config;
    private final Set<String> entries = new ConcurrentSkipListSet<>();
    private volatile Consumer<List<String>> persist = all -> {};

    OutdatedPeers(TransportConfig config) {
        this.config = config;
    }

    void restore(List<String> stored, Consumer<List<String>> persistEntries) {
        entries.addAll(stored);
        persist = persistEntries;
    }

    void membershipChanged(Membership before, Membership after) {
        for (Member previous : before.members()) {
            Member now = after.member(previous.id());
            HostAndPort configured = config.peers().get(previous.id());
            boolean hasLeft = now == null || !now.address().equals(previous.address());
            if (hasLeft
                    && configured != null
                    && configured.toString().equals(previous.address())
                    && entries.add(entry(previous, configured))) {
                persist.accept(List.copyOf(entries));
            }
        }
    }

    boolean contains(Member member) {
        HostAndPort configured = config.peers().get(member.id());
        return configured != null && entries.contains(entry(member, configured));
    }

    private static String entry(Member member, HostAndPort configured) {
        return member.id() + "=" + configured;
    }
}
