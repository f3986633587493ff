package io.balsa.spring;

import io.balsa.client.Txn;
import io.balsa.client.TxnOperation;
import io.balsa.junit.TestCluster;
import io.balsa.spring.internal.health.BalsaHealth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.springframework.context.event.EventListener;

/** The files under a unique prefix, and applications that import them. */
final class ConfigFiles {
    static final String MARKER = "..balsa/incomplete";

    private static final AtomicInteger COUNT = new AtomicInteger();

    final String prefix = "config/" + COUNT.incrementAndGet();
    final BlockingQueue<ConfigChangedEvent> events = new LinkedBlockingQueue<>();
    private final TestCluster cluster;

    ConfigFiles(TestCluster cluster) {
        this.cluster = cluster;
    }

    @EventListener
    void on(ConfigChangedEvent event) {
        events.add(event);
    }

    String key(String name) {
        return prefix + "/" + name;
    }

    long push(String name, String content) {
        return push(Map.of(name, content));
    }

    /** Writes files in one transaction, and returns its revision. */
    long push(Map<String, String> files) {
        TxnOperation[] puts = files.entrySet().stream()
                .map(file -> Txn.put(key(file.getKey()), file.getValue()))
                .toArray(TxnOperation[]::new);
        return cluster.client().commit(Txn.when().then(puts)).revision();
    }

    /** Writes the marker of a push that needs several transactions. */
    void beginPush() {
        push(MARKER, prefix + "/");
    }

    /** Deletes that marker, and returns the push's revision. */
    long endPush() {
        return cluster.client().commit(Txn.when().then(Txn.delete(key(MARKER)))).revision();
    }

    Instance start(String... properties) {
        return start(List.of(properties));
    }

    Instance start(List<String> properties, Object... beans) {
        List<String> all = new ArrayList<>();
        all.add("balsa.endpoints=" + String.join(",", cluster.urls()));
        all.add("spring.config.import=balsa:" + prefix);
        all.addAll(properties);
        return new Instance(
                all, Stream.concat(Stream.of(this), Arrays.stream(beans)).toArray());
    }

    ConfigChangedEvent nextEvent() throws InterruptedException {
        return Instance.next(events);
    }

    /** Returns the health details of the import, without the rest of the check, which waits for the cluster. */
    static String details(Instance instance) {
        StringBuilder text = new StringBuilder();
        instance.context.getBean(BalsaHealth.Check.class).run((name, details) -> text.append(details));
        return text.toString();
    }
}
