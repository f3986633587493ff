package io.balsa.benchmarks.greed;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Sends puts one at a time on one connection, from a chosen source address. */
final class Requests implements AutoCloseable {
    private static final byte[] STATUS = "HTTP/1.1 ".getBytes(StandardCharsets.US_ASCII);

    private final Socket socket = new Socket();
    private final InputStream in;
    private final byte[] request;
    private final byte[] answer = new byte[8192];

    /** Connects from the loopback address {@code from}, by which the server identifies the client. */
    Requests(String from, InetSocketAddress server, String key) throws IOException {
        socket.bind(new InetSocketAddress(InetAddress.getByName(from), 0));
        socket.setTcpNoDelay(true);
        socket.connect(server);
        in = socket.getInputStream();
        String value = "x".repeat(256);
        request = ("PUT /v1/kv/" + key + " HTTP/1.1\r\nHost: balsa\r\nContent-Length: " + value.length() + "\r\n\r\n"
                        + value)
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Sends one put and returns its status. It assumes that the response arrives in a single read. */
    int put() throws IOException {
        socket.getOutputStream().write(request);
        int length = in.read(answer);
        if (length < STATUS.length + 3) {
            throw new IOException("the server has closed the connection");
        }
        return Integer.parseInt(new String(answer, STATUS.length, 3, StandardCharsets.US_ASCII));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
