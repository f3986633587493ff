package io.balsa.node.loop;

/** An event for the Raft loop to process, such as peer messages, a tick or a client request. */
@FunctionalInterface
public interface Input {
    void accept(RaftLoop loop);
}
