package io.balsa.benchmarks.grpc;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.util.function.Consumer;

/** Starts calls of etcd's API. Calls are started, and their callbacks run, on one thread. */
interface Calls {
    /**
     * Starts a call with one response. Exactly one of the callbacks runs.
     *
     * @param method the service and method, such as {@code KV/Put}, or the whole path of one outside {@code etcdserverpb}
     */
    <T> void unary(
            String method, MessageLite request, Parser<T> parser, Consumer<T> onResponse, Consumer<String> onFailure);

    /** Starts a call that stays open after its first request. Any end of the stream is a failure. */
    <T> void stream(
            String method, MessageLite request, Parser<T> parser, Consumer<T> onResponse, Consumer<String> onFailure);
}
