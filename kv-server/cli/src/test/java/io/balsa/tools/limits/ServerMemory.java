package io.balsa.tools.limits;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Measures a running server's live heap, and reads its accounts from its metrics. */
final class ServerMemory {
    /** The gauges that must return to zero when the clients are gone. */
    private static final List<String> ACCOUNTS = List.of(
            "balsa_etcd_calls",
            "balsa_watches",
            "balsa_http_in_flight_requests",
            "balsa_http_in_flight_bytes",
            "balsa_http_results_bytes",
            "balsa_http_unsent_bytes");

    private final LocalCluster cluster;
    private final int server;
    private final String token;
    private final MemoryMXBean heap;

    @SuppressWarnings("BanJNDI") // The address is the local agent of a server that this suite has started.
    ServerMemory(LocalCluster cluster, int server, String token) throws IOException, AttachNotSupportedException {
        this.cluster = cluster;
        this.server = server;
        this.token = token;
        VirtualMachine process =
                VirtualMachine.attach(cluster.process(server).getFileName().toString());
        JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(process.startLocalManagementAgent()));
        process.detach();
        heap = ManagementFactory.getPlatformMXBean(connector.getMBeanServerConnection(), MemoryMXBean.class);
    }

    /** Forces a full garbage collection, and returns the used heap size. */
    long liveBytes() {
        heap.gc();
        return heap.getHeapMemoryUsage().getUsed();
    }

    /** Returns the gauges without labels, by name. */
    Map<String, Long> gauges() throws IOException, InterruptedException {
        Map<String, Long> gauges = new HashMap<>();
        cluster.scrape(server, token)
                .lines()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length == 2 && words[0].matches("balsa_\\w+"))
                .forEach(words -> gauges.put(words[0], (long) Double.parseDouble(words[1])));
        return gauges;
    }

    /** Returns the accounts that are not zero. */
    Map<String, Long> openAccounts() throws IOException, InterruptedException {
        Map<String, Long> gauges = gauges();
        Map<String, Long> open = new TreeMap<>();
        ACCOUNTS.forEach(name -> open.put(name, Objects.requireNonNull(gauges.get(name), name)));
        open.values().removeIf(value -> value == 0);
        return open;
    }
}
