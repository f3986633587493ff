package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.DiskWrites;
import io.balsa.benchmarks.cluster.Usage;
import io.balsa.benchmarks.load.Window;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Measures the resource usage of the servers and the load generator during one measurement window. */
final class Probe implements Window {
    private final Cluster cluster;
    private final DiskWrites disk;
    private @Nullable Usage serversBefore;
    private @Nullable Usage generatorBefore;
    private @Nullable Usage servers;
    private @Nullable Usage generator;
    private double compilerSecondsBefore;
    private double compilerSeconds;

    Probe(Cluster cluster) throws IOException {
        this.disk = DiskWrites.of(cluster.directory());
        this.cluster = cluster;
    }

    @Override
    public void begins() {
        try {
            serversBefore = cluster.usage().countedBy(disk);
            generatorBefore = Usage.ofThisProcess();
            compilerSecondsBefore =
                    Usage.compilerSeconds(ProcessHandle.current().pid());
        } catch (IOException e) {
            throw new UncheckedIOException("a server exited", e);
        }
    }

    @Override
    public void ends() {
        if (serversBefore == null || generatorBefore == null) {
            throw new IllegalStateException("the measurement was not started");
        }
        try {
            servers = cluster.usage().countedBy(disk).since(serversBefore);
            generator = Usage.ofThisProcess().since(generatorBefore);
            compilerSeconds = Usage.compilerSeconds(ProcessHandle.current().pid()) - compilerSecondsBefore;
        } catch (IOException e) {
            throw new UncheckedIOException("a server exited", e);
        }
    }

    Usage servers() {
        return measured(servers);
    }

    Usage generator() {
        return measured(generator);
    }

    double generatorCompilerSeconds() {
        return Math.max(0, compilerSeconds); // A compiler thread may have exited.
    }

    private static Usage measured(@Nullable Usage usage) {
        if (usage == null) {
            throw new IllegalStateException("not measured yet");
        }
        return usage;
    }
}
