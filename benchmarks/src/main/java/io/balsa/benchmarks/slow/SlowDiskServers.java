package io.balsa.benchmarks.slow;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.process.SlowDisk;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs each server of a system on its own {@link SlowDisk}. */
record SlowDiskServers(ServerKind servers) implements ServerKind {
    static SlowDisk disk(Address member) {
        return new SlowDisk(member.directory().resolve("flush-delay"));
    }

    @Override
    public List<String> prepare(Address self, List<Address> all, Tuning tuning) throws IOException {
        return disk(self).wrap(servers.prepare(self, all, tuning));
    }

    @Override
    public String name() {
        return servers.name();
    }

    @Override
    public @Nullable String missing() {
        return SlowDisk.unavailable().orElse(servers.missing());
    }

    @Override
    public String version() {
        return servers.version();
    }

    @Override
    public String options(Tuning tuning) {
        return servers.options(tuning);
    }

    @Override
    public boolean isLeader(Address member) {
        return servers.isLeader(member);
    }

    @Override
    public boolean write(Address member) {
        return servers.write(member);
    }
}
