package io.balsa.benchmarks.load;

import io.balsa.cli.load.Completion;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Wraps a driver to make each client's calls on a dedicated thread. */
public final class ThreadedDriver implements Driver {
    private final Driver driver;
    private final List<ExecutorService> threads;

    public ThreadedDriver(Driver driver, int clients) {
        this.driver = driver;
        this.threads = Stream.generate(Executors::newSingleThreadExecutor)
                .limit(clients)
                .toList();
    }

    @Override
    public boolean supports(Kind kind) {
        return driver.supports(kind);
    }

    @Override
    public void prepare(Load load) throws IOException, InterruptedException {
        driver.prepare(load);
    }

    @Override
    public void start(int client, Kind kind, long key, Completion completion) {
        threads.get(client).execute(() -> driver.call(client, kind, key, completion));
    }

    @Override
    public void close() {
        threads.forEach(ExecutorService::shutdownNow);
        driver.close();
    }
}
