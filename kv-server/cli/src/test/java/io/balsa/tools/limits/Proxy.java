package io.balsa.tools.limits;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** HAProxy in front of one server's etcd port. It multiplexes the calls of its clients onto shared HTTP/2 connections. */
final class Proxy implements AutoCloseable {
    final int port;

    private final Process process;

    Proxy(Path directory, int serverPort) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path settings =
                Files.writeString(directory.resolve("haproxy-" + port + ".cfg"), """
                global
                  maxconn 4000
                  nbthread 1
                listen etcd
                  mode http
                  bind 127.0.0.1:%d
                  http-reuse always
                  timeout connect 10s
                  timeout client 2m
                  timeout client-fin 1s
                  timeout server 2m
                  option abortonclose
                  server balsa 127.0.0.1:%d proto h2
                """.formatted(port, serverPort));
        process = new ProcessBuilder("haproxy", "-db", "-f", settings.toString())
                .inheritIO()
                .start();
        while (!isListening()) {
            if (!process.isAlive()) {
                throw new IOException("haproxy has exited");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
