package io.balsa.port.etcd.rpc;

import com.google.protobuf.Message;
import java.util.List;

/** A reply whose repeated field is being sent in parts. Owned by the call's event loop. */
public interface PartialReply {
    /** Sends the next elements. Add more only while {@link Call#isWritable}. */
    void add(List<? extends Message> elements);

    /** Sends the remaining fields, and ends the call. */
    void end();
}
