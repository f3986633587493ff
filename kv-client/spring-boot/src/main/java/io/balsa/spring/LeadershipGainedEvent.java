package io.balsa.spring;

import io.balsa.client.Held;

/**
 * Published when this instance becomes the leader of an election. A listener that blocks is treated like a running
 * {@link LeaderOnly} method: it is interrupted when leadership is lost.
 *
 * @param held the lock that represents the leadership; do not close it
 */
public record LeadershipGainedEvent(Held held) implements LeadershipEvent {
    @Override
    public String election() {
        return held.name();
    }

    @Override
    public long fence() {
        return held.fence();
    }
}
