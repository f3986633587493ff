package io.balsa.benchmarks.embedded;

import java.util.Locale;

/** What a host embeds. */
enum Library {
    BALSA,
    HAZELCAST,
    /** Nothing: the baseline for memory and CPU. */
    EMPTY;

    /** Returns the name of the host's argument and of the directory with the library's jars. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
