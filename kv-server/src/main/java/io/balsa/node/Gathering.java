package io.balsa.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Passes submissions on, alone or, inside {@link #gather}, as one list. The list is a scoped value, because the
 * submissions travel through any number of delegating nodes. Thread-safe.
 */
public final class Gathering<T> {
    private final ScopedValue<List<T>> gathered = ScopedValue.newInstance();
    private final Consumer<List<T>> receiver;

    public Gathering(Consumer<List<T>> receiver) {
        this.receiver = receiver;
    }

    public void add(T submission) {
        if (gathered.isBound()) {
            gathered.get().add(submission);
        } else {
            receiver.accept(List.of(submission));
        }
    }

    /** Runs {@code submissions}, and then passes on what they have added on this thread, even if they throw. */
    public void gather(Runnable submissions) {
        List<T> all = new ArrayList<>();
        try {
            ScopedValue.where(gathered, all).run(submissions);
        } finally {
            if (!all.isEmpty()) {
                receiver.accept(all);
            }
        }
    }
}
