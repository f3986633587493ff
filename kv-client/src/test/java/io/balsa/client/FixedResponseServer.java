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
 * A raw socket server that sends the same response on every connection. Like Balsa, and unlike the JDK's HTTP server,
 * it sends a TLS alert when a handshake fails, and responds to input that is not HTTP.
 */
final class FixedResponseServer implements AutoCloseable {
    private final ServerSocket socket;
    private final String response;
    private final AtomicInteger responseCount = new AtomicInteger();

    /** @param tls the TLS settings, or null for plaintext */
    FixedResponseServer(String response, @Nullable FakeTls tls) throws IOException {
        this.response = response;
        if (tls == null) {
            socket = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
        } else {
            SSLServerSocket secure = (SSLServerSocket)
                    tls.context().getServerSocketFactory().createServerSocket(0, 128, InetAddress.getLoopbackAddress());
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setNeedClientAuth(tls.requiresClientCertificate());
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
                    responseCount.incrementAndGet();
                    connection.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                    connection.shutdownOutput();
                    in.transferTo(OutputStream.nullOutputStream()); // Unread input would cause a TCP reset.
                }
            } catch (IOException noHandshake) {
                // The client has received a TLS alert.
            }
        }
    }

    int port() {
        return socket.getLocalPort();
    }

    int responseCount() {
        return responseCount.get();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
