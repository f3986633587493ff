package io.balsa.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.process.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class LinkLatencyTest {
    @Test
    void delaysChunksConcurrentlyAndDeliversThemInOrderBeforeClosing() throws IOException {
        Duration latency = Duration.ofMillis(500);
        byte[] data = new byte[4 << 20]; // At least 64 chunks.
        new Random(1).nextBytes(data);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                TcpProxy proxy = new TcpProxy(0, server.getLocalPort());
                Socket sender = new Socket(loopback, proxy.port());
                Socket receiver = server.accept()) {
            proxy.latency(latency);
            long begin = System.nanoTime();
            sender.getOutputStream().write(data);
            sender.shutdownOutput();
            byte[] received = receiver.getInputStream().readAllBytes();

            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isBetween(latency, latency.multipliedBy(32));
            assertThat(received).isEqualTo(data);
        }
    }
}
