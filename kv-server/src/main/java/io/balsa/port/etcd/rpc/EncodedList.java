package io.balsa.port.etcd.rpc;

import com.google.protobuf.Message;

/**
 * The elements of a stream response's last field, encoded as they are added. They are kept outside the heap, and count
 * as response memory until they are sent or discarded. Owned by the call's event loop.
 */
public interface EncodedList<R extends Message> {
    void add(Message element);

    /** Returns the encoded size in bytes. */
    int size();

    /** Removes what was added since {@link #size} returned {@code size}. */
    void truncate(int size);

    /** Sends the elements with the other fields of their response. The list must not be used afterwards. */
    void send(R otherFields);

    /** Frees the list without sending it. */
    void discard();
}
