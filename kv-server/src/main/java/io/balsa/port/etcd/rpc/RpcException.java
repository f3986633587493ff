package io.balsa.port.etcd.rpc;

/** Fails the call whose handler or continuation throws it. It has no stack trace. */
public final class RpcException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient RpcError error;

    public RpcException(RpcError error) {
        super(error.message(), null, false, false);
        this.error = error;
    }

    public RpcError error() {
        return error;
    }
}
