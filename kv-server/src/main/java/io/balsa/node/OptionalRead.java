package io.balsa.node;

import java.util.function.Consumer;

/** The callback of a read that may become unnecessary while it waits. Such a read is skipped, and refused as {@link Refusal#BUSY}. */
public interface OptionalRead extends Consumer<ReadResult> {
    /** Called on the Raft thread, immediately before the read. */
    boolean isNeeded();
}
