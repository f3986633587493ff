package io.balsa.port.etcd.server;

import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.vertx.core.http.HttpHeaders;
import java.util.concurrent.TimeUnit;

/** Parses the {@code grpc-timeout} header: up to eight digits and a unit. */
final class GrpcTimeout {
    static final CharSequence HEADER = HttpHeaders.createOptimized("grpc-timeout");

    private static final int DIGITS_MAX = 8;

    private GrpcTimeout() {}

    /** Returns the timeout in whole milliseconds. Throws {@link RpcException} if the header is malformed. */
    static long millis(String header) {
        int digits = header.length() - 1;
        if (digits < 1 || digits > DIGITS_MAX) {
            throw malformed();
        }
        long amount = 0;
        for (int i = 0; i < digits; i++) {
            int digit = header.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                throw malformed();
            }
            amount = amount * 10 + digit;
        }
        TimeUnit unit = switch (header.charAt(digits)) {
            case 'H' -> TimeUnit.HOURS;
            case 'M' -> TimeUnit.MINUTES;
            case 'S' -> TimeUnit.SECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            case 'n' -> TimeUnit.NANOSECONDS;
            default -> throw malformed();
        };
        return unit.toMillis(amount);
    }

    private static RpcException malformed() {
        return new RpcException(StatusCode.INTERNAL.error("grpc: malformed grpc-timeout header"));
    }
}
