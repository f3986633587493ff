package io.balsa.benchmarks.operations.trial;

import static io.balsa.benchmarks.operations.trial.WrongResultException.expect;

import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Store.Put;
import io.balsa.benchmarks.load.Values;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Measures small reads and writes per second. Checks that each acknowledged write was applied exactly once. */
final class KeyTrials {
    private static final Values VALUES = new Values(256);

    private KeyTrials() {}

    /** Lets each caller overwrite its own key. */
    static double puts(Trial trial, Put kind) throws Exception {
        List<String> keys = create(trial, 0, kind, VALUES.next());
        Callers callers = new Callers(trial.size(), trial.timing());
        double rate = callers.async(caller -> trial.client(caller).put(keys.get(caller), VALUES.next(), kind));
        checkVersions(trial, keys, callers);
        return rate;
    }

    /** Lets each caller read its own key. */
    static double gets(Trial trial) throws Exception {
        byte[] written = VALUES.next();
        List<String> keys = create(trial, 0, Put.PLAIN, written);
        return new Callers(trial.size(), trial.timing())
                .async(caller -> trial.client(caller).get(keys.get(caller)).thenAccept(value -> {
                    if (!Arrays.equals(value, written)) {
                        throw new WrongResultException("a get returned another value");
                    }
                }));
    }

    /** Lets each caller overwrite its own two keys, on condition that the first has the expected version. */
    static double transactions(Trial trial) throws Exception {
        List<String> first = create(trial, 0, Put.PLAIN, VALUES.next());
        List<String> second = create(trial, trial.size(), Put.PLAIN, VALUES.next());
        Callers callers = new Callers(trial.size(), trial.timing());
        double rate = callers.async(caller -> trial.client(caller)
                .transact(first.get(caller), callers.successes(caller), second.get(caller), VALUES.next())
                .thenAccept(hasSucceeded -> {
                    if (!hasSucceeded) {
                        throw new WrongResultException("a transaction's condition was false");
                    }
                }));
        checkVersions(trial, first, callers);
        checkVersions(trial, second, callers);
        return rate;
    }

    static double appends(Trial trial) throws Exception {
        Callers callers = new Callers(trial.size(), trial.timing());
        double rate = callers.async(caller -> trial.client(caller).append(trial.directory(), VALUES.next()));
        expect("queue length", callers.successes(), trial.client(0).count(trial.directory()));
        return rate;
    }

    /** Lets all callers increment one counter. */
    static double increments(Trial trial, boolean isByCas) throws Exception {
        String key = trial.key(0);
        trial.client(0).create(key, new byte[] {'0'}, Put.PLAIN);
        Callers callers = new Callers(trial.size(), trial.timing());
        double rate = callers.blocking(
                isByCas
                        ? caller -> trial.client(caller).incrementByCas(key)
                        : caller -> trial.client(caller).increment(key));
        String total = new String(Store.await(trial.client(0).get(key)), StandardCharsets.UTF_8);
        expect("counter total", callers.successes(), Long.parseLong(total));
        return rate;
    }

    static double leases(Trial trial) throws Exception {
        return new Callers(trial.size(), trial.timing())
                .blocking(caller -> trial.client(caller).grantAndRevokeLease());
    }

    /** Creates a key for each caller, numbered from {@code first}. */
    private static List<String> create(Trial trial, int first, Put kind, byte[] value) throws Exception {
        return Parallel.map(trial.size(), caller -> {
            String key = trial.key(first + caller);
            trial.client(caller).create(key, value, kind);
            return key;
        });
    }

    private static void checkVersions(Trial trial, List<String> keys, Callers callers) throws Exception {
        Parallel.forEach(
                keys.size(),
                caller -> expect(
                        "a key's version",
                        callers.successes(caller),
                        trial.client(caller).overwrites(keys.get(caller))));
    }
}
