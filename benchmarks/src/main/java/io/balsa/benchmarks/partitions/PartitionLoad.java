package io.balsa.benchmarks.partitions;

import io.balsa.benchmarks.cluster.BalsaOptions;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Spread;
import io.balsa.client.BalsaClient;
import io.balsa.client.PartitionWorker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the measurement of the partition recipe. */
@Command(
        name = "benchmarks/run partitions",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Measures the partition recipe on a local three-node cluster. Exits with 1 if a join moves a surplus"
                        + " partition, a record is repeated, or the shares do not become even.")
public final class PartitionLoad implements Callable<Integer> {
    private static final int SMALL = 64;
    private static final int SMALL_WORKERS = 3;

    @Option(names = "--joins", defaultValue = "20", description = "Measured joins of a fourth worker.")
    private int joins;

    @Option(names = "--warm-up", defaultValue = "40", description = "Joins before those.")
    private int warmUpJoins;

    @Option(names = "--partitions", defaultValue = "4096", description = "Partitions of the large group.")
    private int partitions;

    @Option(names = "--workers", defaultValue = "32", description = "Its workers.")
    private int workerCount;

    @Option(names = "--rounds", defaultValue = "5", description = "Its measured starts, after one that is not.")
    private int rounds;

    @Option(names = "--settle", defaultValue = "45", description = "Seconds in which idle threads and connections end.")
    private int settleSeconds;

    @Mixin
    private BalsaOptions balsa = new BalsaOptions();

    @Option(names = "--work-dir", description = "Directory for cluster data.")
    private Path work = Path.of("benchmarks/target/partitions");

    private final Markdown table = Markdown.table("", "Result");
    private List<String> endpoints = List.of();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PartitionLoad()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        try (Cluster cluster = Cluster.start(balsa.servers(List.of()), 3, Tuning.DEFAULT, work)) {
            cluster.awaitAllServing();
            endpoints = cluster.addresses().stream()
                    .map(address -> "http://" + address.clientHostAndPort())
                    .toList();
            measureSizes();
            boolean isExact = measureJoins();
            measureStarts();
            System.out.print(table);
            return isExact ? 0 : 1;
        }
    }

    private void add(String name, String value) {
        System.err.println(name + ": " + value);
        table.row(name, value);
    }

    private Spread add(String name, Collection<Double> values) {
        Spread spread = Spread.of(values);
        add(name, Markdown.spread(spread));
        return spread;
    }

    /** Lets a fourth worker join and leave while all process records. */
    private boolean measureJoins() throws Exception {
        Records records = new Records();
        List<Double> moved = new ArrayList<>();
        List<Double> pauses = new ArrayList<>();
        List<Double> commits = new ArrayList<>();
        try (Workers workers = new Workers(endpoints, SMALL)) {
            for (int i = 0; i < SMALL_WORKERS; i++) {
                workers.join(records::task);
            }
            for (int join = -warmUpJoins; join < joins; join++) {
                workers.awaitEven();
                Thread.sleep(Duration.ofMillis(200)); // The last tasks report their starts.
                records.pauseMillis.clear();
                records.commitMillis.clear();
                workers.join(records::task);
                workers.awaitEven();
                Thread.sleep(Duration.ofMillis(200));
                if (join >= 0) {
                    moved.add((double) records.pauseMillis.size());
                    pauses.addAll(records.pauseMillis);
                    commits.addAll(records.commitMillis);
                }
                workers.leave();
            }
        }
        Spread moves = add("A fourth worker joins: partitions moved of " + SMALL, moved);
        add("Records repeated", records.repeated.toString());
        double pause = add("A partition's pause, ms", pauses).median();
        double commit = add("A fenced put meanwhile, ms", commits).median();
        add("The pause, in commits", Markdown.number(pause / commit));
        return moves.greatest() * (SMALL_WORKERS + 1) == SMALL && records.repeated.get() == 0;
    }

    /** Starts all workers of a large group at once, in turns with a group of a quarter of the partitions. */
    private void measureStarts() throws Exception {
        List<Double> quarter = new ArrayList<>();
        List<Double> whole = new ArrayList<>();
        for (int round = 0; round <= rounds; round++) {
            quarter.add(startMillis(partitions / 4));
            whole.add(startMillis(partitions));
        }
        String subject = " partitions are shared evenly by " + workerCount + " workers, ms";
        double base =
                add(partitions / 4 + subject, quarter.subList(1, rounds + 1)).median();
        double large = add(partitions + subject, whole.subList(1, rounds + 1)).median();
        add("Their ratio", Markdown.number(large / base));
    }

    private double startMillis(int count) throws Exception {
        try (Workers workers = new Workers(endpoints, count)) {
            workers.connect(workerCount);
            long begin = System.nanoTime();
            for (int i = 0; i < workerCount; i++) {
                workers.join(Workers.IDLE);
            }
            workers.awaitEven();
            return Records.millisSince(begin);
        }
    }

    /** Measures one client at a time: a candidate that waits for one lock, and the only worker of a group. */
    private void measureSizes() throws Exception {
        try (BalsaClient holder = BalsaClient.builder().endpoints(endpoints).build()) {
            var _ = holder.lock("one").ttl(Duration.ofDays(1)).acquire(Duration.ofMinutes(1));
        }
        try (ClientSize size = new ClientSize(endpoints)) {
            var _ = size.client.elect("one", "candidate", _ -> {});
            addSize("A candidate for one lock", size);
        }
        for (int count : List.of(SMALL, partitions / workerCount)) {
            try (ClientSize size = new ClientSize(endpoints);
                    PartitionWorker worker = size.client
                            .partitions(UUID.randomUUID().toString(), count)
                            .join("w", Workers.IDLE.apply(size.client))) {
                Workers.await("all partitions", () -> worker.owned().size() == count);
                addSize("A worker with " + count + " partitions", size);
            }
        }
    }

    private void addSize(String subject, ClientSize size) throws InterruptedException {
        Thread.sleep(Duration.ofSeconds(1));
        String first = size.count();
        Thread.sleep(Duration.ofSeconds(settleSeconds));
        add(subject + ": connections, threads; after " + settleSeconds + " s", first + "; " + size.count());
    }
}
