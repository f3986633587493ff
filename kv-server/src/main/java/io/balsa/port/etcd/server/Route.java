package io.balsa.port.etcd.server;

import com.google.protobuf.Message;
import io.balsa.port.etcd.rpc.CallCounts;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.report.metrics.HttpTimer;
import org.jspecify.annotations.Nullable;

/**
 * One way to reach a handler: by gRPC or through the JSON gateway.
 *
 * @param name for the audit log, such as {@code GRPC /etcdserverpb.KV/Put} or {@code POST /v3/kv/put}
 * @param counter null unless the route leads to a gRPC method
 */
record Route<Q extends Message, R extends Message>(
        Handlers.Entry<Q, R> handler, String name, HttpTimer timer, CallCounts.@Nullable Counter counter) {}
