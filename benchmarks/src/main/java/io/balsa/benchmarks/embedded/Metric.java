package io.balsa.benchmarks.embedded;

/** The rows of the report. */
enum Metric {
    FIRST_LEADER("Time to first leader, s"),
    FAILOVER_FOLLOWER("Failover if the killed host was a Raft follower, s"),
    FAILOVER_LEADER("Failover if the killed host was the Raft leader, s"),
    PAIRS_ONE_THREAD("Lock/unlock pairs per second, 1 thread per host"),
    PAIRS_MANY_THREADS("Lock/unlock pairs per second, " + Trials.MANY_THREADS + " threads per host"),
    RESIDENT("Added resident memory per idle host, MiB"),
    RESIDENT_AFTER_GC("Added resident memory per idle host after a full GC, MiB"),
    HEAP("Added live heap per idle host, MiB"),
    ANONYMOUS_AFTER_LOAD("Added anonymous memory per host after the load and a full GC, MiB"),
    FILE_BACKED_AFTER_LOAD("Added file-backed memory per host after the load and a full GC, MiB"),
    IDLE_CPU("Added idle CPU per host, % of one core"),
    WRITTEN("Disk writes of all hosts per lock/unlock pair, 1 thread per host, KiB");

    final String title;

    Metric(String title) {
        this.title = title;
    }
}
