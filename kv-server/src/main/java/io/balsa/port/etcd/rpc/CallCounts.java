package io.balsa.port.etcd.rpc;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts the calls that have ended, by method and status, as {@code grpc_server_handled_total} does in etcd. Thread-safe. */
public final class CallCounts {
    /** The labels of gRPC's status codes, by number. */
    private static final List<String> CODES = List.of(
            "OK",
            "Canceled",
            "Unknown",
            "InvalidArgument",
            "DeadlineExceeded",
            "NotFound",
            "AlreadyExists",
            "PermissionDenied",
            "ResourceExhausted",
            "FailedPrecondition",
            "Aborted",
            "OutOfRange",
            "Unimplemented",
            "Internal",
            "Unavailable",
            "DataLoss",
            "Unauthenticated");

    private final Map<String, Counter> counters = new ConcurrentSkipListMap<>();

    /** The counts of one method. */
    public static final class Counter {
        private final List<LongAdder> byCode =
                Stream.generate(LongAdder::new).limit(CODES.size()).toList();

        private Counter() {}

        /** Counts a call; {@code error} is null if it succeeded. */
        public void ended(@Nullable RpcError error) {
            byCode.get(error == null ? 0 : error.code().number).increment();
        }
    }

    /** Returns the counter of a gRPC method. */
    public Counter of(Method<?, ?> method) {
        String type = switch (method.kind()) {
            case UNARY, PROBE, BLOCKING -> "unary";
            case SERVER_STREAM -> "server_stream";
            case BIDIRECTIONAL -> "bidi_stream";
        };
        int slash = method.name().indexOf('/');
        String labels = "grpc_method=\"" + method.name().substring(slash + 1) + "\",grpc_service=\""
                + method.name().substring(0, slash) + "\",grpc_type=\"" + type + "\"";
        return counters.computeIfAbsent(labels, added -> new Counter());
    }

    /** Reports each count above zero, with its labels in Prometheus' text format. */
    public void forEach(BiConsumer<String, Long> visitor) {
        counters.forEach((labels, counter) -> {
            for (int code = 0; code < CODES.size(); code++) {
                long count = counter.byCode.get(code).sum();
                if (count > 0) {
                    visitor.accept("grpc_code=\"" + CODES.get(code) + "\"," + labels, count);
                }
            }
        });
    }
}
