package io.balsa.benchmarks.holds;

/** What a client takes many of. */
enum Hold {
    LOCKS("Locks"),
    REGISTRATIONS("Registrations"),
    WAITS("Waits for locks"),
    CANDIDATES("Waiting candidates");

    final String title;

    Hold(String title) {
        this.title = title;
    }

    /** Returns whether another client holds the locks. */
    boolean waits() {
        return this == WAITS || this == CANDIDATES;
    }

    /** Returns the parent of the names, which is valid in all systems. */
    String directory() {
        return "/" + name();
    }
}
