package io.balsa.tools.faults;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.testkit.History;
import io.balsa.testkit.History.Register;
import io.balsa.testkit.KvHttp.Outcome;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** One run of a scenario: the cluster, load and measurements that its rounds share. */
final class Trial implements AutoCloseable {
    private static final long GAP_NANOS_MAX = 30_000_000_000L;
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(20);

    private final Testbed testbed;
    private final ProcessCluster cluster;
    private final boolean control;
    private final List<Double> gapsMillis = new ArrayList<>();
    private final Map<String, Integer> eventCounts = new TreeMap<>();
    private Load load;

    /** @param control whether the servers have a planted bug */
    Trial(Testbed testbed, boolean control) {
        this.testbed = testbed;
        this.cluster = testbed.cluster();
        this.control = control;
        this.load = Load.start(cluster.kv(), testbed.history(), cluster.servers(), SMALL_VALUE_BYTES);
    }

    static final int SMALL_VALUE_BYTES = 100;

    Testbed testbed() {
        return testbed;
    }

    ProcessCluster cluster() {
        return cluster;
    }

    History history() {
        return testbed.history();
    }

    Load load() {
        return load;
    }

    boolean isControl() {
        return control;
    }

    /** Restarts the load with values of about this size. */
    void load(int valueBytes) throws InterruptedException {
        load.stop();
        load = Load.start(cluster.kv(), testbed.history(), cluster.servers(), valueBytes);
    }

    /** Counts an event for the final report. */
    void count(String event) {
        eventCounts.merge(event, 1, Integer::sum);
    }

    Map<String, Integer> eventCounts() {
        return eventCounts;
    }

    List<Double> gapsMillis() {
        return gapsMillis;
    }

    /** Writes new keys until one write is acknowledged, and returns that key. */
    @CanIgnoreReturnValue
    Register writeNewKey(List<ServerProcess> servers) throws InterruptedException {
        return writeNewKey(servers, SMALL_VALUE_BYTES);
    }

    Register writeNewKey(List<ServerProcess> servers, int valueBytes) throws InterruptedException {
        List<Register> found = new ArrayList<>();
        Testbed.await("a write is acknowledged", () -> {
            Register register = history().newRegister(valueBytes);
            ServerProcess server = servers.get(ThreadLocalRandom.current().nextInt(servers.size()));
            register.endWrite(cluster.kv().put(server.http(), register.key(), register.beginWrite()));
            found.add(register);
            return register.minVersion() == 1;
        });
        return found.get(found.size() - 1);
    }

    interface Fault {
        void inject() throws IOException, InterruptedException;
    }

    /**
     * Injects a fault, and measures the time until one of the {@code survivors} acknowledges a new write. Probes are
     * sent asynchronously every 20 ms, so one that hangs at the faulty server does not distort the result.
     */
    void injectAndMeasure(List<ServerProcess> survivors, Fault fault) throws IOException, InterruptedException {
        AtomicLong acknowledgedAt = new AtomicLong();
        long start = System.nanoTime();
        fault.inject();
        for (int i = 0; acknowledgedAt.get() == 0; i++) {
            if (System.nanoTime() - start > GAP_NANOS_MAX) {
                throw new AssertionError("no write was acknowledged for 30 s after the fault");
            }
            Register register = history().newRegister(SMALL_VALUE_BYTES);
            String value = register.beginWrite();
            var _ = cluster.kv()
                    .putAsync(survivors.get(i % survivors.size()).http(), register.key(), value)
                    .thenAccept(outcome -> {
                        register.endWrite(outcome);
                        if (outcome == Outcome.APPLIED) {
                            acknowledgedAt.compareAndSet(0, System.nanoTime());
                        }
                    });
            Wait.becomesTrue(PROBE_INTERVAL, () -> acknowledgedAt.get() != 0);
        }
        gapsMillis.add((acknowledgedAt.get() - start) / 1e6);
    }

    /** Stops the load, and checks every server against the history and for crashes. */
    void verify() throws IOException, InterruptedException {
        load.stop();
        testbed.verify(cluster.servers());
        testbed.endScenario();
    }

    /** Restarts the load after it was stopped for verification. */
    void restartLoad() {
        load = Load.start(cluster.kv(), testbed.history(), cluster.servers(), SMALL_VALUE_BYTES);
    }

    @Override
    public void close() {
        load.close();
    }
}
