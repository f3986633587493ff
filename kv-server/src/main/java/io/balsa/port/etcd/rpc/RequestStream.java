package io.balsa.port.etcd.rpc;

import com.google.protobuf.Message;

/** Receives the requests of one call, on its event loop. A method that throws {@link RpcException} fails the call. */
@FunctionalInterface
public interface RequestStream<Q extends Message> {
    void onRequest(Q request);

    /** Reports that the client will send no more requests. The call stays open until the service ends it. */
    default void onHalfClose() {}
}
