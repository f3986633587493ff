package io.balsa.peer.forward;

import io.balsa.node.Node;
import io.balsa.node.PeerLink;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An in-memory link to a leader's node. If the node is null, the link closes after the first frame. */
public final class TestLink implements PeerLink {
    State state = State.OPEN;
    int requestFrames;
    int resultFrames;

    private final @Nullable ForwardedRequests requests;
    private Consumer<ByteBuffer> receiver = frame -> {};

    public TestLink(@Nullable Node leader, Executor thread) {
        this.requests = leader == null
                ? null
                : new ForwardedRequests(leader, thread, frame -> {
                    resultFrames++;
                    ByteBuffer copy =
                            ByteBuffer.allocate(frame.remaining()).put(frame).flip();
                    thread.execute(() -> receiver.accept(copy));
                });
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void send(ByteBuffer frame) {
        requestFrames++;
        if (requests == null) {
            state = State.CLOSED;
        } else {
            requests.accept(frame);
        }
    }

    @Override
    public void onResults(Consumer<ByteBuffer> newReceiver) {
        receiver = newReceiver;
    }
}
