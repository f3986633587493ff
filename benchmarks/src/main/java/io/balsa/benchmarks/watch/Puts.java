package io.balsa.benchmarks.watch;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.IntFunction;

/** Sends batches of puts to the leader, one request at a time on one connection. */
final class Puts implements AutoCloseable {
    private static final String VALUE = "x".repeat(256);
    private static final String END_OF_HEAD = "\r\n\r\n";
    private static final String LAST_CHUNK = "\r\n0\r\n\r\n";

    private final Dialect dialect;
    private final Socket socket;
    private final byte[] answer = new byte[1 << 20];

    Puts(Dialect dialect, InetSocketAddress leader) throws IOException {
        this.dialect = dialect;
        socket = new Socket(leader.getAddress(), leader.getPort());
        socket.setTcpNoDelay(true);
    }

    /** Sends one batch and waits for the response. */
    void send(IntFunction<String> keys, int count) throws IOException {
        String request = dialect.puts(keys, count, VALUE);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        InputStream in = socket.getInputStream();
        int length = 0;
        int end = -1;
        while (end < 0 || length < end) {
            int read = in.read(answer, length, answer.length - length);
            if (read < 0) {
                throw new IOException("the server has closed the connection");
            }
            length += read;
            end = end < 0 ? end(new String(answer, 0, length, StandardCharsets.US_ASCII)) : end;
        }
    }

    /** Returns the length of the response, or -1 if it is not known yet. */
    private static int end(String received) {
        int body = received.indexOf(END_OF_HEAD);
        if (body < 0) {
            return -1;
        }
        if (received.startsWith("HTTP/1.1 307")) {
            throw new IllegalStateException("the leader changed; repeat the measurement");
        }
        if (!received.startsWith("HTTP/1.1 200")) {
            throw new IllegalStateException(received);
        }
        String head = received.substring(0, body + 2).toLowerCase(Locale.ROOT);
        int length = head.indexOf("content-length: ");
        if (length < 0) {
            return received.endsWith(LAST_CHUNK) ? received.length() : -1;
        }
        int digits = length + "content-length: ".length();
        return body + END_OF_HEAD.length() + Integer.parseInt(head.substring(digits, head.indexOf('\r', digits)));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
