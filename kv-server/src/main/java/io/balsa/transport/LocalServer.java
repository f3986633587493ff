package io.balsa.transport;

import io.balsa.node.SpaceShortage;
import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The server that a {@link TcpTransport} works for. All but {@link #answer} is called on the event loop, and returns quickly. */
public interface LocalServer {
    /** Takes the messages of one read, all from one peer. */
    void receive(List<Envelope> envelopes);

    /** A peer's process is gone; see {@link TcpTransport}. */
    void connectionClosed(NodeId peer);

    /** Told who is there, each time a connection is established in either direction. */
    void met(Greeting greeting);

    /** About. */
    long lastLogIndex();

    /** What this server itself is short of, which the peers are told; null: nothing. */
    @Nullable
    SpaceShortage shortage();

    /** Answers a peer's question; see {@link TcpTransport#ask}. On a worker thread. What it throws leaves the question open. */
    byte[] answer(byte[] question);
}
