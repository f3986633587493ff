package io.balsa.process;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free TCP ports of 127.0.0.1. No port is returned twice, not even to two test JVMs that run at the same time: a port looks free
 * while its server starts or restarts. A JVM reserves a block of ports by holding the UDP port at the start of that block.
 */
public final class Ports {
    /** Below the kernel's ephemeral range: an outgoing connection must not take a server's port while the server is down. */
    private static final int FIRST = 20_000;

    private static final int COUNT = 12_000;
    private static final int BLOCK = 50;

    private static final Map<Integer, DatagramSocket> RESERVED_BLOCKS = new HashMap<>();
    private static final BitSet RETURNED = new BitSet();
    private static int cursor = ThreadLocalRandom.current().nextInt(COUNT);

    private Ports() {}

    /** Returns a port that nothing listens on. */
    public static int free() throws IOException {
        return freeWithAbove();
    }

    /** Returns a port that is free, as are those at these {@code distances} above it. */
    static synchronized int freeWithAbove(int... distances) throws IOException {
        for (int attempt = 0; attempt < COUNT; attempt++) {
            cursor = (cursor + 1) % COUNT;
            int port = FIRST + cursor;
            boolean available = isAvailable(port);
            for (int distance : distances) {
                available = available && isAvailable(port + distance);
            }
            if (available) {
                RETURNED.set(port);
                for (int distance : distances) {
                    RETURNED.set(port + distance);
                }
                return port;
            }
        }
        throw new IOException("no free port between " + FIRST + " and " + (FIRST + COUNT));
    }

    private static boolean isAvailable(int port) throws IOException {
        if (port >= FIRST + COUNT || RETURNED.get(port)) {
            return false;
        }
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int block = port - port % BLOCK;
        try {
            if (!RESERVED_BLOCKS.containsKey(block)) {
                RESERVED_BLOCKS.put(block, new DatagramSocket(block, loopback));
            }
            new ServerSocket(port, 1, loopback).close();
            return true;
        } catch (BindException taken) {
            return false;
        }
    }
}
