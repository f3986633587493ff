package io.balsa.benchmarks.load;

import io.balsa.cli.load.Completion;
import java.util.concurrent.CompletionStage;

/** Reports the results of asynchronous client calls to the load engine. */
public final class Outcomes {
    private Outcomes() {}

    public static void report(CompletionStage<?> call, Completion completion) {
        var _ = call.whenComplete((response, failure) -> {
            if (failure == null) {
                completion.done();
            } else {
                completion.failed(reason(failure));
            }
        });
    }

    /** Describes the root cause. */
    public static String reason(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure.getClass().getSimpleName() + ": " + failure.getMessage() : reason(cause);
    }
}
