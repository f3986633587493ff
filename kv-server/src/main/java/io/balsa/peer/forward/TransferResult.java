package io.balsa.peer.forward;

import io.balsa.node.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request to transfer leadership.
 *
 * @param mayHaveStarted false if the transfer certainly did not start
 * @param refusal why no leader handled the request; null if a leader did, or may have
 */
public record TransferResult(
        boolean mayHaveStarted, @Nullable Refusal refusal) {}
