package io.balsa.client.internal.net;

import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.ThreadFactory;

/**
 * An event loop that always closes its channels when it shuts down. Netty's own loop skips that step if a shutdown without a
 * quiet period begins while it is running tasks, which leaks the sockets.
 */
final class ClosingEventLoop extends SingleThreadIoEventLoop {
    ClosingEventLoop(ThreadFactory threads) {
        super(null, threads, NioIoHandler.newFactory());
    }

    @Override
    protected void run() {
        super.run();
        ioHandler().prepareToDestroy();
    }
}
