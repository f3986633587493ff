package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.cluster.ChildJvm;
import io.balsa.client.Held;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** A process that leads several elections, with one client for each, until it is killed. */
public final class Holder {
    static final String LEADS = "leads";

    private Holder() {}

    static String election(long holderPid, int number) {
        return "e" + holderPid + "-" + number;
    }

    /** Starts the process, and returns once it leads its elections. */
    static Process start(Recipe recipe, Duration ttl, int elections, String servers) throws IOException {
        Process process = ChildJvm.start(
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"),
                null,
                Holder.class,
                List.of(recipe.name(), Long.toString(ttl.toMillis()), Integer.toString(elections), servers));
        for (String line; (line = process.inputReader().readLine()) != null; ) {
            if (line.equals(LEADS)) {
                return process;
            }
        }
        throw new IOException("the holder exited before becoming leader");
    }

    /** Runs the process. The arguments are the recipe, the TTL in milliseconds, the election count and the servers. */
    public static void main(String[] arguments) throws Exception {
        Recipe recipe = Recipe.valueOf(arguments[0].toUpperCase(Locale.ROOT));
        Duration ttl = Duration.ofMillis(Long.parseLong(arguments[1]));
        int elections = Integer.parseInt(arguments[2]);
        recipe.warmUp(arguments[3]);
        for (int i = 0; i < elections; i++) {
            if (recipe.open(arguments[3], ttl)
                            .campaign(election(ProcessHandle.current().pid(), i))
                            .join()
                    instanceof Held held) {
                var _ = held.lost().thenRun(() -> System.err.println("holder: " + held));
            }
            // Stagger the clients, so that their renewals are spread out like those of independent programs.
            Thread.sleep(ttl.toMillis() / 3 / elections);
        }
        System.out.println(LEADS);
        // Exit when the parent process does, which closes standard input.
        while (System.in.read() >= 0) {
            Thread.onSpinWait();
        }
        System.exit(0);
    }
}
