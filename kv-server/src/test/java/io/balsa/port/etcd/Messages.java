package io.balsa.port.etcd;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RequestOp;

/** Builds the requests that many tests need. */
public final class Messages {
    private Messages() {}

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static PutRequest.Builder put(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    }

    public static RangeRequest.Builder single(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key));
    }

    /** Selects the keys that start with {@code directory} and a slash. */
    public static RangeRequest.Builder prefix(String directory) {
        return single(directory + "/").setRangeEnd(bytes(directory + "0"));
    }

    public static RequestOp operation(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }
}
