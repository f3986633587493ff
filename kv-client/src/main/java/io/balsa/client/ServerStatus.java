package io.balsa.client;

import org.jspecify.annotations.Nullable;

/**
 * The status of one server.
 *
 * @param id the server ID
 * @param role {@code follower}, {@code pre-candidate}, {@code candidate} or {@code leader}
 * @param term the server's current Raft term
 * @param leader the leader's ID, or null if no leader is known
 * @param leaderUrl the leader's client URL, or null if unknown
 * @param commitIndex the index of the last log entry that is known to be committed
 * @param lastApplied the index of the last log entry that the server has applied
 * @param revision the server's current store revision
 * @param version the server's software version
 */
public record ServerStatus(
        String id,
        String role,
        long term,
        @Nullable String leader,
        @Nullable String leaderUrl,
        long commitIndex,
        long lastApplied,
        long revision,
        String version) {}
