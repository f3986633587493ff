package io.balsa.sim;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The simulation's command line; {@code kv-server/simulate} calls it. */
public final class Simulate {
    private static final int REPORT_SECONDS = 10;

    private long first = 1;
    private long count = 1;
    private int threads = Runtime.getRuntime().availableProcessors();
    private boolean traced;
    private boolean hashesOnly;
    private boolean keepGoing;
    private boolean frozen;

    private Simulate() {}

    /**
     * Exits with 1 if a seed fails or a pinned hash differs, and with 2 on a usage error. {@code kv-server/simulate}
     * lists the options.
     */
    public static void main(String[] args) throws InterruptedException {
        if (args.length == 1 && args[0].equals("--regions")) {
            System.out.print(Regions.report());
            return;
        }
        Simulate simulate = new Simulate();
        if (!simulate.parse(args)) {
            System.err.println(
                    "usage: simulate [--seeds N] [--from S] [--keep-going] [--threads T] [--trace] [--frozen] | --check-hash | --regions");
            System.exit(2);
        }
        System.exit((simulate.hashesOnly ? checkHashes() : simulate.run()) ? 0 : 1);
    }

    private boolean parse(String... args) {
        try {
            for (int i = 0; i < args.length; i++) {
                switch (args[i]) {
                    case "--seeds" -> count = Long.parseLong(args[++i]);
                    case "--from" -> first = Long.parseLong(args[++i]);
                    case "--threads" -> threads = Integer.parseInt(args[++i]);
                    case "--keep-going" -> keepGoing = true;
                    case "--trace" -> traced = true;
                    case "--frozen" -> frozen = true;
                    case "--check-hash" -> hashesOnly = true;
                    default -> {
                        return false;
                    }
                }
            }
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException invalid) {
            return false;
        }
        return count > 0 && threads > 0;
    }

    private static boolean checkHashes() {
        boolean same = true;
        for (Map.Entry<Long, String> pinned : PinnedHashes.BY_SEED.entrySet()) {
            String actual = PinnedHashes.compute(pinned.getKey());
            boolean equal = actual.equals(pinned.getValue());
            System.out.printf(
                    "seed %d: hash %s%s%n", pinned.getKey(), actual, equal ? "" : ", expected " + pinned.getValue());
            same &= equal;
        }
        System.out.println("Java " + Runtime.version() + (same ? ": all as pinned" : ": NOT as pinned"));
        return same;
    }

    private Set<Feature> features(long seed) {
        return frozen ? FrozenRuns.features(seed) : Feature.ALL;
    }

    private boolean run() throws InterruptedException {
        if (traced && count == 1) {
            Simulation.trace(first, features(first)).forEach(System.out::println);
        }
        SeedRunner seeds = new SeedRunner(first, count, this::features, (int) Math.min(threads, count), keepGoing);
        CountDownLatch ended = new CountDownLatch(1);
        Thread reporter = new Thread(() -> report(seeds, ended), "report");
        reporter.setDaemon(true);
        reporter.start();
        List<SeedRunner.Failure> failures = seeds.run();
        ended.countDown();
        reporter.join();
        System.out.println(seeds.progressReport());
        if (!failures.isEmpty()) {
            printDetails(failures.get(0));
            failures.forEach(this::printReplayCommand);
            return false;
        }
        seeds.counts().forEach((what, times) -> System.out.printf("  %,15d  %s%n", times, what));
        if (count == 1) {
            System.out.printf(
                    "seed %d: hash %x%n",
                    first, Simulation.run(first, features(first)).hash());
        }
        return true;
    }

    private static void report(SeedRunner seeds, CountDownLatch ended) {
        try {
            while (!ended.await(REPORT_SECONDS, TimeUnit.SECONDS)) {
                System.out.println(seeds.progressReport());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void printReplayCommand(SeedRunner.Failure failure) {
        System.out.println(
                "seed " + failure.seed() + " FAILED: " + failure.cause().getMessage());
        System.out.println("    replay it: kv-server/simulate --seeds 1 --from " + failure.seed() + " --trace"
                + (frozen ? " --frozen" : ""));
    }

    private void printDetails(SeedRunner.Failure failure) {
        if (traced && count > 1) {
            Simulation.trace(failure.seed(), features(failure.seed())).forEach(System.out::println);
        }
        Throwable cause = failure.cause().getCause() == null
                ? failure.cause()
                : failure.cause().getCause();
        cause.printStackTrace(System.out);
    }
}
