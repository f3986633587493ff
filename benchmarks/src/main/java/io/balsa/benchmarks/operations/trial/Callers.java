package io.balsa.benchmarks.operations.trial;

import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.load.Acks;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.DriverLoad;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.LoadResult;
import io.balsa.benchmarks.load.Outcomes;
import io.balsa.benchmarks.load.ThreadedDriver;
import io.balsa.benchmarks.load.Window;
import io.balsa.benchmarks.load.Workload;
import io.balsa.cli.load.Completion;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Runs numbered callers in a closed loop, and counts the successful calls of each. An instance runs once. */
final class Callers {
    private final int count;
    private final Trial.Timing timing;
    private final AtomicLongArray successes;

    Callers(int count, Trial.Timing timing) {
        this.count = count;
        this.timing = timing;
        this.successes = new AtomicLongArray(count);
    }

    /** Returns a caller's successes so far, including those before and after the measurement. */
    long successes(int caller) {
        return successes.get(caller);
    }

    long successes() {
        return IntStream.range(0, count).mapToLong(this::successes).sum();
    }

    /** Returns the rate of asynchronous calls. Throws if one fails. */
    double async(IntFunction<CompletableFuture<?>> call) throws IOException, InterruptedException {
        return rate(new Calls(call));
    }

    /** Returns the rate of blocking calls, with a thread for each caller. Throws if one fails. */
    double blocking(Parallel.Action call) throws IOException, InterruptedException {
        IntFunction<CompletableFuture<?>> completed = caller -> {
            try {
                call.run(caller);
                return CompletableFuture.completedFuture(true);
            } catch (Exception failure) { // The client libraries declare Exception.
                return CompletableFuture.failedFuture(failure);
            }
        };
        return rate(new ThreadedDriver(new Calls(completed), count));
    }

    private double rate(Driver driver) throws IOException, InterruptedException {
        try (driver) {
            Load load = new Load(Workload.named("put"), count, 1, timing.leadIn(), timing.measured(), Store.WAIT);
            LoadResult result = new DriverLoad(driver, load, 0, Acks.IGNORED).run(Window.IGNORED);
            if (result.failed() > 0) {
                throw new IOException("failed calls: " + result.failures());
            }
            return result.donePerSecond();
        }
    }

    /** Makes each caller's own call, whichever kind and key the load has picked. */
    private final class Calls implements Driver {
        private final IntFunction<CompletableFuture<?>> call;

        Calls(IntFunction<CompletableFuture<?>> call) {
            this.call = call;
        }

        @Override
        public boolean supports(Kind kind) {
            return true;
        }

        @Override
        public void start(int caller, Kind kind, long key, Completion completion) {
            try {
                Outcomes.report(call.apply(caller).thenRun(() -> successes.incrementAndGet(caller)), completion);
            } catch (RuntimeException failure) {
                completion.failed(Outcomes.reason(failure));
            }
        }

        @Override
        public void close() {}
    }
}
