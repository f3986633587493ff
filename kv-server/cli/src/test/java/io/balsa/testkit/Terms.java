package io.balsa.testkit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Checks that the terms of an election do not overlap, that their tokens increase, and that a loss is final. Thread-safe. */
public final class Terms {
    private final Map<Long, BooleanSupplier> terms = new LinkedHashMap<>();
    private final Set<Long> lost = new HashSet<>();
    private final Set<String> violations = new LinkedHashSet<>();

    /** Records a term, unless it has already ended: a thread that reports it so late may have been overtaken. */
    public synchronized void begin(long token, BooleanSupplier isAlive) {
        if (!isAlive.getAsBoolean()) {
            return;
        }
        terms.forEach((earlier, wasAlive) -> {
            if (earlier >= token || wasAlive.getAsBoolean()) {
                violations.add(token + " began " + (earlier >= token ? "after " : "during ") + earlier);
            }
        });
        terms.put(token, isAlive);
    }

    /** Looks at every lease, and returns whether one is alive. */
    public synchronized boolean poll() {
        terms.forEach((token, isAlive) -> {
            if (!isAlive.getAsBoolean()) {
                lost.add(token);
            } else if (lost.contains(token)) {
                violations.add(token + " is alive after its loss");
            }
        });
        return terms.size() > lost.size();
    }

    public synchronized List<Long> lost() {
        return new ArrayList<>(lost);
    }

    public synchronized List<String> violations() {
        return new ArrayList<>(violations);
    }
}
