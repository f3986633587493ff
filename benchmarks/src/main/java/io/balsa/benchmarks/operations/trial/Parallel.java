package io.balsa.benchmarks.operations.trial;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Runs the blocking calls that prepare or check a round, all at the same time. */
public final class Parallel {
    /** A call for one of several numbered callers. */
    public interface Task<T> {
        T call(int number) throws Exception;
    }

    /** Such a call without a result. */
    public interface Action {
        void run(int number) throws Exception;
    }

    private Parallel() {}

    /** Returns the results for the numbers from 0 up to {@code count}, or throws for the first that fails. */
    public static <T> List<T> map(int count, Task<T> task) throws InterruptedException, ExecutionException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<T>> calls = IntStream.range(0, count)
                    .mapToObj(number -> threads.submit(() -> task.call(number)))
                    .toList();
            List<T> results = new ArrayList<>();
            for (Future<T> call : calls) {
                results.add(call.get());
            }
            return results;
        }
    }

    public static void forEach(int count, Action action) throws InterruptedException, ExecutionException {
        var _ = map(count, number -> {
            action.run(number);
            return true;
        });
    }
}
