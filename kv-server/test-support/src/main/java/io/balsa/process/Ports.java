package io.balsa.process;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free TCP ports of 127.0.0.1, from the configured {@link PortRange}. A port is not returned again until it is released, not even
 * to another test JVM: a port looks free while its server starts or restarts. A JVM reserves a block of ports by holding the UDP
 * port at the start of that block.
 */
public final class Ports {
    private static final int BLOCK = 50;

    private static final Map<Integer, DatagramSocket> RESERVED_BLOCKS = new HashMap<>();
    private static final BitSet TAKEN = new BitSet();

    /** The next port to try. It moves on, so that a released port stays unused for as long as possible. */
    private static int cursor;

    private Ports() {}

    /**
     * Returns a port that nothing listens on.
     *
     * @throws IOException if the range is exhausted
     * @throws IllegalArgumentException if the configured range is malformed or too small
     */
    public static int free() throws IOException {
        return freeWithAbove();
    }

    /** Like {@link #free()}, for several ports. Takes none if there are too few. */
    public static synchronized List<Integer> free(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        try {
            while (ports.size() < count) {
                ports.add(free());
            }
            return ports;
        } catch (IOException exhausted) {
            release(ports);
            throw new IOException(
                    "found only " + ports.size() + " of " + count + " ports: " + exhausted.getMessage(), exhausted);
        }
    }

    /** Makes ports available again, after everything that used them has stopped. */
    public static synchronized void release(Collection<Integer> ports) {
        ports.forEach(TAKEN::clear);
        releaseUnusedBlocks();
    }

    /** Releases every port of this JVM, for a program that runs one cluster at a time. */
    public static synchronized void releaseAll() {
        TAKEN.clear();
        releaseUnusedBlocks();
    }

    /** Returns a port that is free, as are those at these {@code distances} above it. */
    static synchronized int freeWithAbove(int... distances) throws IOException {
        PortRange range = PortRange.configured();
        if (cursor < range.first() || cursor > range.last()) {
            cursor = blockStart(range.first() + ThreadLocalRandom.current().nextInt(range.size()), range);
        }
        try {
            for (int attempt = 0; attempt < range.size(); attempt++) {
                int port = cursor;
                cursor = port == range.last() ? range.first() : port + 1;
                if (take(port, distances, range)) {
                    return port;
                }
            }
        } finally {
            releaseUnusedBlocks();
        }
        throw new IOException("the port range " + range + " is exhausted: its ports are in use, or reserved by other"
                + " test JVMs; set a wider one in " + PortRange.SETTING);
    }

    private static boolean take(int port, int[] distances, PortRange range) throws IOException {
        boolean available = isAvailable(port, range);
        for (int distance : distances) {
            available = available && isAvailable(port + distance, range);
        }
        if (available) {
            TAKEN.set(port);
            for (int distance : distances) {
                TAKEN.set(port + distance);
            }
        }
        return available;
    }

    private static boolean isAvailable(int port, PortRange range) throws IOException {
        if (port > range.last() || TAKEN.get(port)) {
            return false;
        }
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try {
            if (!RESERVED_BLOCKS.containsKey(port / BLOCK)) {
                RESERVED_BLOCKS.put(port / BLOCK, new DatagramSocket(blockStart(port, range), loopback));
            }
            new ServerSocket(port, 1, loopback).close();
            return true;
        } catch (BindException inUse) {
            return false;
        }
    }

    /** Blocks start at multiples of their size, so that JVMs with overlapping ranges agree on them. */
    private static int blockStart(int port, PortRange range) {
        return Math.max(range.first(), port - port % BLOCK);
    }

    private static void releaseUnusedBlocks() {
        Map.copyOf(RESERVED_BLOCKS).forEach((block, reservation) -> {
            if (TAKEN.get(block * BLOCK, (block + 1) * BLOCK).isEmpty()) {
                reservation.close();
                RESERVED_BLOCKS.remove(block);
            }
        });
    }
}
