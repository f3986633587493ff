package io.balsa.port.http.batch;

import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.Problems;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the binary form of a batch, which has the fields and rules of the JSON form but needs no escaping. Numbers are
 * big-endian, and sizes are in bytes:
 *
 * <pre>
 * batch      "#BB1" (4) | operation count (4) | operations
 * operation  field count (1) | fields
 * field      tag (1) | length (4) | content
 * </pre>
 *
 * No JSON text starts with {@code #}, so the two forms cannot be confused. The counts
 * make every truncated body invalid.
 */
final class BinaryBatchReader {
    static final String CONTENT_TYPE = "application/vnd.balsa.batch";

    private static final int MAGIC = '#' << 24 | 'B' << 16 | 'B' << 8 | '1';

    private final ByteBuffer body;
    private final BatchOperationBuilder builder;

    private BinaryBatchReader(Arrival arrival, ByteBuffer body) {
        this.builder = new BatchOperationBuilder(arrival);
        this.body = body;
    }

    /** Returns whether a {@code Content-Type} header selects the binary form. Case and parameters are ignored. */
    static boolean accepts(@Nullable String contentType) {
        if (contentType == null) {
            return false;
        }
        int parameters = contentType.indexOf(';');
        String type = parameters < 0 ? contentType : contentType.substring(0, parameters);
        return type.strip().equalsIgnoreCase(CONTENT_TYPE);
    }

    /**
     * Returns the operations. Their encoded commands are copies, and the values in {@code body} are not read again.
     *
     * @throws Refused if the body is malformed or has too many operations
     */
    static List<BatchOperation> read(Arrival arrival, ByteBuffer body) {
        return new BinaryBatchReader(arrival, body.slice()).operations();
    }

    private List<BatchOperation> operations() {
        if (body.remaining() < 2 * Integer.BYTES || body.getInt() != MAGIC) {
            throw bad("a body of type " + CONTENT_TYPE + " must start with \"#BB1\" and the number of operations");
        }
        long count = Integer.toUnsignedLong(body.getInt());
        if (count > BatchService.OPERATIONS_MAX) {
            throw new Refused(Problems.tooManyOperations(BatchService.OPERATIONS_MAX));
        }
        List<BatchOperation> operations = new ArrayList<>();
        while (operations.size() < count) {
            String error = operation();
            if (error != null) {
                throw bad("operations[" + operations.size() + "]: " + error);
            }
            operations.add(builder.toOperation());
        }
        if (body.hasRemaining()) {
            throw bad("unexpected content after the batch");
        }
        return operations;
    }

    /** Reads one operation into the builder. Returns a message for a structural error, otherwise null. */
    private @Nullable String operation() {
        if (!body.hasRemaining()) {
            return "the body ends before this operation";
        }
        builder.clear();
        for (int fields = Byte.toUnsignedInt(body.get()); fields > 0; fields--) {
            String error = field();
            if (error != null) {
                return error;
            }
        }
        return builder.structuralError();
    }

    private @Nullable String field() {
        if (body.remaining() < 1 + Integer.BYTES) {
            return "the body ends within this operation";
        }
        int tag = Byte.toUnsignedInt(body.get());
        long length = Integer.toUnsignedLong(body.getInt());
        Member member = Member.tagged(tag);
        if (member == null) {
            return "unknown field tag " + tag;
        }
        if (!builder.markSeen(member)) {
            return "duplicate field '" + member.text + "'";
        }
        if (length > body.remaining()) {
            return "'" + member.text + "' has a length of " + length + " bytes, but only " + body.remaining()
                    + " remain";
        }
        ByteBuffer content = body.slice(body.position(), (int) length);
        body.position(body.position() + (int) length);
        String error = builder.read(member, content);
        return error == null ? null : "'" + member.text + "' " + error;
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }
}
