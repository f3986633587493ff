package io.balsa.port.watch;

import io.balsa.kv.Change;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A change being delivered, which caches its encoded form so that all watchers share it. */
public final class WatchEvent {
    private final Change change;
    /** The position in the change log, or negative if the change came from elsewhere. */
    final long position;

    private final @Nullable ByteBuffer[] forms = new ByteBuffer[8];

    WatchEvent(Change change, long position) {
        this.change = change;
        this.position = position;
    }

    public Change change() {
        return change;
    }

    long revision() {
        return change.revision();
    }

    /**
     * Returns a view of the change as encoded by {@code write}, which is called only once per format.
     *
     * @param number identifies the format, from 0 to 7
     */
    public ByteBuffer form(int number, Function<Change, ByteBuffer> write) {
        ByteBuffer known = forms[number];
        if (known == null) {
            known = write.apply(change);
            forms[number] = known;
        }
        return known.duplicate();
    }
}
