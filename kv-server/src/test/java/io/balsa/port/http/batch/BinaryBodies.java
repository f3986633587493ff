package io.balsa.port.http.batch;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Builds binary batches as the OpenAPI document describes them, independently of the Java client. */
public final class BinaryBodies {
    public static final String CONTENT_TYPE = "application/vnd.balsa.batch";

    /** The field names, in the order of their tags. */
    private static final List<String> FIELDS = List.of(
            "op",
            "key",
            "value",
            "ifMatch",
            "ifNoneMatch",
            "idempotencyKey",
            "ttl",
            "lease",
            "fence",
            "writeId",
            "prefix",
            "name",
            "txn",
            "queue");

    private BinaryBodies() {}

    public static byte[] batch(List<byte[]> operations) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes("#BB1".getBytes(StandardCharsets.US_ASCII));
        body.writeBytes(integer(operations.size()));
        operations.forEach(body::writeBytes);
        return body.toByteArray();
    }

    /** Encodes an operation from field names that alternate with their contents: strings, longs or byte arrays. */
    public static byte[] operation(Object... fields) {
        ByteArrayOutputStream operation = new ByteArrayOutputStream();
        operation.write(fields.length / 2);
        for (int i = 0; i < fields.length; i += 2) {
            byte[] content = content(fields[i + 1]);
            operation.write(FIELDS.indexOf((String) fields[i]) + 1);
            operation.writeBytes(integer(content.length));
            operation.writeBytes(content);
        }
        return operation.toByteArray();
    }

    private static byte[] content(Object content) {
        if (content instanceof Long number) {
            return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        }
        return content instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : (byte[]) content;
    }

    private static byte[] integer(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
