package io.balsa.etcd.rpc;

/**
 * The status of a failed call. {@link Errors} has those that etcd defines.
 *
 * @param code the gRPC status code
 * @param message the text that the client receives
 */
public record RpcError(StatusCode code, String message) {}
