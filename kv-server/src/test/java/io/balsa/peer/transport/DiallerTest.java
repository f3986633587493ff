package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.base.logging.QuietLog;
import io.balsa.base.platform.VertxInternals;
import io.netty.channel.DefaultChannelPipeline;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.NetSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class DiallerTest {
    /** Enough for one to get the file descriptor of a socket that was just closed. */
    private static final int REDIALS = 16;

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));
    private final Context context = vertx.getOrCreateContext();
    private final Logger nettyLog = (Logger) LoggerFactory.getLogger(DefaultChannelPipeline.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    private final Dialler dialler =
            new Dialler(vertx.createNetClient(), new PeerResolver(), context, null, new QuietLog(nettyLog));

    @AfterEach
    void close() {
        nettyLog.detachAppender(warnings);
        vertx.close().await();
    }

    @Test
    void aNewSocketGetsNoEventOfTheOneThatItReplaces() throws Exception {
        warnings.start();
        nettyLog.addAppender(warnings);
        try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            HostAndPort address = HostAndPort.create("127.0.0.1", listener.getLocalPort());
            List<NetSocket> sockets = List.of(
                    dialler.dial(address, false).await(),
                    dialler.dial(address, false).await());
            Promise<Object> replaced = Promise.promise();
            sockets.forEach(socket -> socket.handler(data -> {
                for (NetSocket old : sockets) {
                    var _ = VertxInternals.channel(old)
                            .pipeline()
                            .firstContext()
                            .close();
                }
                Future.all(Stream.generate(() -> dialler.dial(address, false))
                                .limit(REDIALS)
                                .toList())
                        .onComplete(replaced);
            }));
            try (Socket first = listener.accept();
                    Socket second = listener.accept()) {
                makeReadableTogether(first, second);
                replaced.future().await();
                assertThat(warnings.list).isEmpty();
            }
        }
    }

    private void makeReadableTogether(Socket... peers) throws Exception {
        Semaphore blocked = new Semaphore(0);
        Semaphore written = new Semaphore(0);
        context.runOnContext(_ -> {
            blocked.release();
            written.acquireUninterruptibly();
        });
        try {
            blocked.acquire();
            for (Socket peer : peers) {
                peer.getOutputStream().write(1);
            }
        } finally {
            written.release();
        }
    }
}
