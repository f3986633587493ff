package io.balsa.benchmarks.operations.trial;

import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Store.Grant;
import io.balsa.benchmarks.client.Store.Recipe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;

/** Measures acquisitions and releases per second. Checks the holders, and that no lock remains afterwards. */
final class LockTrials {
    private static final int ACQUISITIONS_PER_WRITE = 10;

    private LockTrials() {}

    /** Lets each caller take turns with {@code names} locks that no other caller uses. */
    static double uncontended(Trial trial, Recipe recipe, int names) throws Exception {
        return run(trial, caller -> {
            List<Use> uses = new ArrayList<>();
            for (int i = 0; i < names; i++) {
                uses.add(new Use(
                        recipe,
                        trial.client(caller).lock(recipe, trial.key(caller * names + i)),
                        occupancy(trial, recipe),
                        false));
            }
            return uses;
        });
    }

    /** Lets all callers use one name. */
    static double contended(Trial trial, Recipe recipe) throws Exception {
        Occupancy occupancy = occupancy(trial, recipe);
        return run(trial, caller -> List.of(shared(trial, caller, recipe, occupancy)));
    }

    /** Lets all callers use one read-write lock, each for a write in every tenth acquisition. */
    static double readersAndWriters(Trial trial) throws Exception {
        Occupancy occupancy = occupancy(trial, Recipe.READ_LOCK);
        return run(trial, caller -> {
            List<Use> uses = new ArrayList<>(
                    Collections.nCopies(ACQUISITIONS_PER_WRITE, shared(trial, caller, Recipe.READ_LOCK, occupancy)));
            uses.set(caller % ACQUISITIONS_PER_WRITE, shared(trial, caller, Recipe.WRITE_LOCK, occupancy));
            return uses;
        });
    }

    private static Use shared(Trial trial, int caller, Recipe recipe, Occupancy occupancy) throws Exception {
        return new Use(recipe, trial.client(caller).lock(recipe, trial.key(0)), occupancy, true);
    }

    private static Occupancy occupancy(Trial trial, Recipe recipe) {
        return new Occupancy(recipe == Recipe.SEMAPHORE ? Store.PERMITS : trial.size());
    }

    /** Lets each caller repeat its own sequence of uses. */
    private static double run(Trial trial, Parallel.Task<List<Use>> sequence) throws Exception {
        List<List<Use>> sequences = Parallel.map(trial.size(), sequence);
        Callers callers = new Callers(trial.size(), trial.timing());
        double rate = callers.blocking(caller -> {
            List<Use> uses = sequences.get(caller);
            uses.get((int) (callers.successes(caller) % uses.size())).run();
        });
        Parallel.forEach(
                trial.clients().size(),
                client -> trial.awaitCount(
                        "remaining locks", 0, () -> trial.client(client).locksHeld(trial.directory())));
        return rate;
    }

    /** One acquisition and release. The holder of a contended lock yields, so that a second holder could overlap. */
    private record Use(Recipe recipe, Callable<Grant> acquisition, Occupancy occupancy, boolean isContended) {
        @SuppressWarnings("ThreadPriorityCheck") // Only the sensitivity of a check depends on the yield.
        void run() throws Exception {
            boolean isExclusive = recipe != Recipe.SEMAPHORE && recipe != Recipe.READ_LOCK;
            Grant grant = acquisition.call();
            try {
                occupancy.enter(isExclusive, grant.token());
                if (isContended) {
                    Thread.yield();
                }
            } finally {
                occupancy.leave(isExclusive);
                grant.release().close();
            }
        }
    }
}
