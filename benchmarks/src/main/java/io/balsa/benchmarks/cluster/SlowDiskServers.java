package io.balsa.benchmarks.cluster;

import io.balsa.process.SlowDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs each server of a system on its own {@link SlowDisk}, which starts with the given delay. */
public record SlowDiskServers(ServerKind servers, Duration delay) implements ServerKind {
    /** Returns the servers with this delay, or unchanged if it is zero. */
    public static ServerKind unlessZero(ServerKind servers, Duration delay) {
        return delay.isZero() ? servers : new SlowDiskServers(servers, delay);
    }

    public static SlowDisk disk(Address member) {
        return new SlowDisk(member.directory().resolve("flush-delay"));
    }

    @Override
    public List<String> prepare(Address self, List<Address> all, Tuning tuning) throws IOException {
        disk(self).delay(delay);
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
    public double watches(Address member) {
        return servers.watches(member);
    }

    @Override
    public boolean isLeader(Address member) {
        return servers.isLeader(member);
    }

    @Override
    public boolean write(Address member) {
        return servers.write(member);
    }

    @Override
    public boolean formCluster(List<Address> all, Tuning tuning) {
        return servers.formCluster(all, tuning);
    }

    @Override
    public boolean canTransfer() {
        return servers.canTransfer();
    }

    @Override
    public boolean transfer(Address leader, Address successor) {
        return servers.transfer(leader, successor);
    }
}
