package io.balsa.port.etcd.rpc;

import com.google.protobuf.Message;
import java.util.List;

/**
 * One method of etcd's API; see {@link Methods}.
 *
 * @param <Q> the request type
 * @param <R> the response type
 * @param name the gRPC method, such as {@code etcdserverpb.KV/Put}; for a {@link Kind#PROBE}, its path
 * @param paths the paths of the JSON gateway, without the leading {@code /v3/}; for a probe, its paths other than
 *     {@code name}
 * @param kind how many messages it carries, and how long it may take
 * @param effect what it may change
 * @param request an empty request
 * @param response an empty response
 */
public record Method<Q extends Message, R extends Message>(
        String name, List<String> paths, Kind kind, Effect effect, Q request, R response) {

    /** How many messages a call carries, and how long it may take. */
    public enum Kind {
        /** One request, promptly followed by one response. */
        UNARY,
        /** A unary call that is a plain HTTP GET, without a gRPC method. */
        PROBE,
        /** One request and one response, which may take any time. */
        BLOCKING,
        /** One request and any number of responses. */
        SERVER_STREAM,
        /** Any number of requests and responses. */
        BIDIRECTIONAL;

        public boolean isLongLived() {
            return this != UNARY && this != PROBE;
        }

        public boolean streamsResponses() {
            return this == SERVER_STREAM || this == BIDIRECTIONAL;
        }
    }

    /** What a call may change. */
    public enum Effect {
        /** Changes nothing, so the client can safely retry it. */
        READ,
        /** Changes keys or leases. */
        WRITE,
        /** Changes the cluster or copies all of its data. Every such call is written to the audit log. */
        ADMINISTER
    }
}
