package io.balsa.benchmarks.elections;

import io.balsa.benchmarks.jmh.MemoryStorage;
import io.balsa.benchmarks.jmh.TreeState;

/** The state of a store server that survives a crash. */
record StoreDisk(MemoryStorage log, TreeState state) {
    StoreDisk() {
        this(new MemoryStorage(), new TreeState());
    }
}
