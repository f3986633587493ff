package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Starts and queries the servers of one system. Implementations are stateless and thread-safe. */
public interface ServerKind {
    /** Returns the system's name, as one lowercase word. */
    String name();

    /** Returns why this system cannot run here and what to install, or null if it can run. */
    @Nullable
    String missing();

    String version();

    /** Returns the non-default options for the report, or an empty string if there are none. */
    String options(Tuning tuning);

    /** Returns the name, the version and the default tuning's options, as a line of a report. */
    default String description() {
        String options = options(Tuning.DEFAULT).trim();
        return name() + " " + version() + (options.isEmpty() ? "" : ", `" + options + "`");
    }

    /**
     * Writes what the member needs into its directory, which exists, and returns its command line.
     */
    List<String> prepare(Address self, List<Address> all, Tuning tuning) throws IOException;

    /**
     * Forms a cluster from newly started servers, for systems where that takes a command. Returns whether it succeeded;
     * the caller retries until it does.
     */
    default boolean formCluster(List<Address> all, Tuning tuning) {
        return true;
    }

    /** Returns whether this member reports that it is the leader, or false if it does not respond quickly. */
    boolean isLeader(Address member);

    /** Returns the number of open watches that a server reports, or NaN if it reports none. */
    default double watches(Address member) {
        return Double.NaN;
    }

    /** Returns whether the system supports leadership transfer. */
    default boolean canTransfer() {
        return false;
    }

    /** Transfers leadership, and returns whether the request was accepted. Requires {@link #canTransfer}. */
    default boolean transfer(Address leader, Address successor) {
        throw new UnsupportedOperationException(name());
    }

    /** Tries one small write through this member, with a short timeout, and returns whether it was acknowledged. */
    boolean write(Address member);
}
