package io.balsa.api.admin;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Opens the state for a backup. */
public interface Backups {
    /** The state at its last checkpoint; null: another backup is being made. Blocks. */
    @Nullable
    Reading open();

    /** One thread at a time. */
    interface Reading extends AutoCloseable {
        /** The last entry that the state has applied. */
        long index();

        /** Returns whether history has ever been on in this state. */
        boolean hasHistory();

        /** The next chunk, null behind the last. Blocks. Throws IllegalStateException when it took too long, or the state is another one now. */
        @Nullable
        ByteBuffer next();

        @Override
        void close();
    }
}
