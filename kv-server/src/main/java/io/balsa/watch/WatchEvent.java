package io.balsa.watch;

import io.balsa.kv.Change;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A change being delivered, which caches its encoded form so that all watchers share it. */
public final class WatchEvent {
    private final Change change;
    /** In the change log; negative: it is not from there. */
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
     * A view of what {@code write} has made of the change.
     *
     * @param number 0 to 7; the same for the same form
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
