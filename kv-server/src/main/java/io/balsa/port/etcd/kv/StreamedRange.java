package io.balsa.port.etcd.kv;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.kv.KeyValue;
import io.balsa.kv.QueryResult;
import io.balsa.port.admission.Budgets;
import io.balsa.port.etcd.rpc.PartialReply;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.Keys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends a range that is too large to keep in memory. gRPC announces a message's size first, so {@link RangeScan} measures the
 * range, and this class then reads it again at the same revision, as fast as the client takes it. Owned by the call's event loop.
 */
final class StreamedRange {
    /** Protobuf's limit for a message, less the other fields. */
    private static final long BYTES_MAX = Integer.MAX_VALUE - 1_024;

    private static final FieldDescriptor KEYS =
            RangeResponse.getDescriptor().findFieldByNumber(RangeResponse.KVS_FIELD_NUMBER);

    private final RangePages pages;
    private final Budgets budgets;

    private long keys;
    private long bytes;

    /**
     * The read of the next page, deferred until the client has received enough of the earlier ones; null if there is
     * none.
     */
    private @Nullable Runnable nextRead;

    StreamedRange(RangePages pages, Budgets budgets) {
        this.pages = pages;
        this.budgets = budgets;
    }

    /** Adds these keys to the measured size of the response. */
    void measure(List<KeyValue> items) {
        keys += items.size();
        bytes += sizeOf(messages(items));
        if (bytes > BYTES_MAX) {
            budgets.refusals()
                    .warn("refused a range of more than 2 GiB on the etcd port", "the client must set a limit");
            throw new RpcException(StatusCode.RESOURCE_EXHAUSTED.error(
                    "balsa: the range exceeds gRPC's limit of 2 GiB for a message; set a limit"));
        }
    }

    private static List<? extends Message> messages(List<KeyValue> items) {
        return items.stream().map(Keys::message).toList();
    }

    private static long sizeOf(List<? extends Message> messages) {
        return messages.stream()
                .mapToLong(message -> CodedOutputStream.computeMessageSize(KEYS.getNumber(), message))
                .sum();
    }

    /** Reads the range a second time and sends its keys. The first pass only measured the size of the response. */
    void send(long count, boolean more) {
        PartialReply reply = pages.call.replyInParts(
                RangeResponse.newBuilder().setHeader(pages.header()).build(),
                KEYS,
                (int) bytes,
                RangeResponse.newBuilder().setCount(count).setMore(more).build());
        pages.call.onWritable(this::readIfWritable);
        readAfter(null, reply);
    }

    private void readAfter(byte @Nullable [] last, PartialReply reply) {
        nextRead = () -> pages.following(
                pages.page(last, keys), page -> onPage((QueryResult.Page) page, reply), pages::failAsOutdated);
        readIfWritable();
    }

    private void readIfWritable() {
        Runnable read = nextRead;
        if (read != null && pages.call.isWritable()) {
            nextRead = null;
            read.run();
        }
    }

    private void onPage(QueryResult.Page page, PartialReply reply) {
        List<KeyValue> matching = pages.matching(page);
        List<? extends Message> messages = messages(matching.subList(0, (int) Math.min(keys, matching.size())));
        keys -= messages.size();
        bytes -= sizeOf(messages);
        boolean isLast = keys == 0 || page.last() == null;
        if (bytes < 0 || (isLast && bytes > 0)) {
            throw new IllegalStateException("two reads of a range at revision " + pages.revision() + " differ");
        }
        reply.add(messages);
        if (isLast) {
            reply.end();
        } else {
            readAfter(page.last(), reply);
        }
    }
}
