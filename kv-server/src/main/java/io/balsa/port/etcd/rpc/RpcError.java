package io.balsa.port.etcd.rpc;

/** The gRPC status of a failed call, as the client receives it. {@link Errors} has those that etcd defines. */
public record RpcError(StatusCode code, String message) {}
