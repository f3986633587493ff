package io.balsa.port.etcd.watch;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.EncodedList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** The encoded events of one watch that have not been sent yet: complete revisions, and then a part of the next one. */
final class PendingEvents {
    private static final int FRAGMENT_BYTES = 1 << 20;
    private static final FieldDescriptor EVENTS =
            WatchResponse.getDescriptor().findFieldByNumber(WatchResponse.EVENTS_FIELD_NUMBER);

    private final Call<WatchResponse> call;
    private final boolean fragmented;

    /** The events, with one list per response. There are several only if the client accepts fragmented responses. */
    private final List<EncodedList<WatchResponse>> fragments = new ArrayList<>(1);

    private long bytes;
    private long lastRevision;

    /**
     * The size of the buffered events whose revision is complete. These events always lie within the first fragment,
     * because they are sent before a second fragment is needed.
     */
    private long completeBytes;

    private long completeRevision;

    PendingEvents(Call<WatchResponse> call, boolean fragmented) {
        this.call = call;
        this.fragmented = fragmented;
    }

    long bytes() {
        return bytes;
    }

    boolean isWithinRevision() {
        return bytes > completeBytes;
    }

    void add(Event event) {
        if (fragments.isEmpty() || (fragmented && last().size() + event.getSerializedSize() > FRAGMENT_BYTES)) {
            fragments.add(call.newList(EVENTS));
        }
        int before = last().size();
        last().add(event);
        bytes += last().size() - before;
        lastRevision = event.getKv().getModRevision();
    }

    private EncodedList<WatchResponse> last() {
        return fragments.getLast();
    }

    void endRevision() {
        completeBytes = bytes;
        completeRevision = lastRevision;
    }

    /** Drops the events of the revision that is not complete. */
    void dropIncomplete() {
        if (!isWithinRevision()) {
            return;
        }
        while (fragments.size() > (completeBytes == 0 ? 0 : 1)) {
            fragments.removeLast().discard();
        }
        if (!fragments.isEmpty()) {
            last().truncate((int) completeBytes);
        }
        bytes = completeBytes;
        lastRevision = completeRevision;
    }

    /**
     * Sends all buffered events. The fragments of the response are sent back to back, because clients cannot reassemble
     * the interleaved fragments of two watches.
     */
    void send(LongFunction<WatchResponse.Builder> responseAtRevision) {
        List<EncodedList<WatchResponse>> lists = takeAll();
        WatchResponse.Builder response = responseAtRevision.apply(lastRevision);
        for (int i = 0; i < lists.size(); i++) {
            lists.get(i).send(response.setFragment(i < lists.size() - 1).build());
        }
    }

    void discard() {
        takeAll().forEach(EncodedList::discard);
    }

    private List<EncodedList<WatchResponse>> takeAll() {
        List<EncodedList<WatchResponse>> lists = List.copyOf(fragments);
        fragments.clear();
        bytes = 0;
        completeBytes = 0;
        return lists;
    }
}
