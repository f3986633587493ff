package io.balsa.tools.limits;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs {@link SoakLoad} and checks that each {@link Resource} levels off. Servers n2 and n3 are restarted in turn; n1 runs throughout,
 * mostly as the leader, so that a leak adds up there. Arguments: the cluster's directory, its first port, its script, and the minutes.
 */
public final class Soak {
    private static final int SAMPLES = 360;
    private static final int RESTARTS = 9;

    private record Series(Resource resource, int server, List<Long> samples) {}

    private final LocalCluster cluster;
    private final List<String> script;
    private final List<Series> series = new ArrayList<>();

    private Soak(LocalCluster cluster, List<String> script) {
        this.cluster = cluster;
        this.script = script;
        for (Resource resource : Resource.values()) {
            for (int server = 1; server <= LocalCluster.SIZE; server++) {
                series.add(new Series(resource, server, new ArrayList<>()));
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        LocalCluster cluster = new LocalCluster(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
        boolean passed = new Soak(cluster, List.of(arguments[2], "--dir", arguments[0]))
                .run(Duration.ofMinutes(Long.parseLong(arguments[3])));
        System.out.println("soak: " + (passed ? "passed" : "FAILED"));
        System.exit(passed ? 0 : 1);
    }

    private boolean run(Duration length) throws Exception {
        String token;
        try (BalsaClient anonymous = cluster.connect()) {
            token = anonymous.access().enable().orElseThrow().secret();
        }
        try (BalsaClient client = cluster.clientBuilder().token(token).build();
                SoakLoad load = new SoakLoad(cluster, client)) {
            long start = System.nanoTime();
            int period = SAMPLES / RESTARTS;
            for (int sample = 1; sample <= SAMPLES; sample++) {
                TimeUnit.NANOSECONDS.sleep(start + length.toNanos() / SAMPLES * sample - System.nanoTime());
                for (int server = 1; server <= LocalCluster.SIZE; server++) {
                    cluster.scrape(server, token);
                }
                for (Series one : series) {
                    one.samples().add(one.resource().measure(cluster, one.server()));
                }
                if (sample % period == period / 2) {
                    System.err.println(
                            "soak: " + 100 * sample / SAMPLES + "%, " + cluster.residentMebibytes() + " MiB");
                    restartAsLeader(client, sample / period);
                }
            }
            boolean served = load.report(RESTARTS);
            return report() && served;
        }
    }

    private void restartAsLeader(BalsaClient client, int number) throws Exception {
        String server = "n" + (2 + number % 2);
        transferLeadership(client, server);
        cluster.requireNoExit(); // The restart would hide it.
        if (number % 4 < 2) {
            runScript("kill", server);
        }
        runScript("restart", server);
        transferLeadership(client, "n1");
    }

    private static void transferLeadership(BalsaClient client, String server) {
        try {
            client.transferLeadership(server);
        } catch (BalsaException failure) {
            System.err.println("soak: continuing with another leader: " + failure.getMessage());
        }
    }

    private void runScript(String command, String server) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(Stream.concat(script.stream(), Stream.of(command, server))
                        .toList())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (process.waitFor() != 0) {
            throw new IOException(command + " " + server + " has failed");
        }
    }

    private boolean report() {
        System.out.println(
                "\n| resource | server | peak in each third of the run | levels off within its limit |\n|---|---|---|---|");
        boolean level = true;
        for (Series one : series) {
            boolean levelsOff =
                    one.resource().levelsOff(one.samples()) && one.resource().isWithinLimit(one.samples());
            level &= levelsOff;
            System.out.printf(
                    "| %s | n%d | %s | %s |%n",
                    one.resource().label, one.server(), Resource.peaks(one.samples()), levelsOff ? "yes" : "NO");
        }
        return level;
    }
}
