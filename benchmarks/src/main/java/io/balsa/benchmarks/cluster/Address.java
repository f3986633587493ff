package io.balsa.benchmarks.cluster;

import io.balsa.process.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The directory and ports of one cluster member.
 *
 * @param number the member's number, counted from 1
 * @param directory the directory for its data, configuration and log
 * @param electionPort an additional port, for systems that need one
 */
public record Address(int number, Path directory, int clientPort, int peerPort, int electionPort) {
    static final String HOST = "127.0.0.1";

    public String id() {
        return "n" + number;
    }

    public InetSocketAddress client() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort);
    }

    public String clientUrl() {
        return "http://" + clientHostAndPort();
    }

    public String clientHostAndPort() {
        return HOST + ":" + clientPort;
    }

    public String electionHostAndPort() {
        return HOST + ":" + electionPort;
    }

    /** Creates an address for each member, with ports that are currently free. */
    public static List<Address> allocate(int members, Path directory) throws IOException {
        List<Address> addresses = new ArrayList<>();
        for (int number = 1; number <= members; number++) {
            addresses.add(
                    new Address(number, directory.resolve("n" + number), Ports.free(), Ports.free(), Ports.free()));
        }
        return addresses;
    }
}
