package io.balsa.client;

import io.balsa.client.internal.support.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import org.jspecify.annotations.Nullable;

/**
 * A server on a bare socket, which says the same to each connection. Unlike the JDK's HTTP server it tells a client why a handshake fails,
 * and answers what is no HTTP, as Balsa's servers do.
 */
final class OneAnswer implements AutoCloseable {
    private final ServerSocket socket;
    private final String answer;
    private final AtomicInteger answered = new AtomicInteger();

    /** Plain without {@code tls}. */
    OneAnswer(String answer, @Nullable FakeTls tls) throws IOException {
        this.answer = answer;
        if (tls == null) {
            socket = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
        } else {
            SSLServerSocket secure = (SSLServerSocket)
                    tls.context().getServerSocketFactory().createServerSocket(0, 128, InetAddress.getLoopbackAddress());
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setNeedClientAuth(tls.wantsCertificate());
            parameters.setProtocols(new String[] {tls.protocol()});
            secure.setSSLParameters(parameters);
            socket = secure;
        }
        new DaemonThreads("one-answer").newThread(this::serve).start();
    }

    private void serve() {
        while (!socket.isClosed()) {
            try (Socket connection = socket.accept()) {
                InputStream in = connection.getInputStream();
                if (in.read(new byte[4 << 10]) > 0) {
                    answered.incrementAndGet();
                    connection.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                    connection.shutdownOutput();
                    in.transferTo(OutputStream.nullOutputStream()); // Unread bytes would cut the answer off.
                }
            } catch (IOException noHandshake) {
                // Its client was told.
            }
        }
    }

    int port() {
        return socket.getLocalPort();
    }

    int answered() {
        return answered.get();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
