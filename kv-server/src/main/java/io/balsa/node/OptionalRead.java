package io.balsa.node;

import java.util.function.Consumer;

/**
 * The callback of a read that may become unnecessary while it is queued. Such a read is skipped, and rejected as
 * {@link Refusal#BUSY}.
 */
public interface OptionalRead extends Consumer<ReadResult> {
    /** Returns whether the read should still run. Called on the Raft thread immediately before the read. */
    boolean isNeeded();

    /** Returns a callback that passes results to {@code next}, and is optional if {@code original} is. */
    static Consumer<ReadResult> like(Consumer<ReadResult> original, Consumer<ReadResult> next) {
        if (!(original instanceof OptionalRead optional)) {
            return next;
        }
        return new OptionalRead() {
            @Override
            public boolean isNeeded() {
                return optional.isNeeded();
            }

            @Override
            public void accept(ReadResult result) {
                next.accept(result);
            }
        };
    }
}
