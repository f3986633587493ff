package io.balsa.port.http.server;

import io.balsa.port.admission.AdmittedRequest;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/** Collects the body of one request, up to a size limit. Owned by the request's event loop. */
final class BodyReader {
    private static final byte[] EMPTY = new byte[0];

    private final Exchange exchange;
    private final int bytesMax;
    private final String what;
    private final Consumer<ByteBuffer> sink;

    private byte[] body = EMPTY;
    private int length;

    private BodyReader(Exchange exchange, int bytesMax, String what, Consumer<ByteBuffer> sink) {
        this.exchange = exchange;
        this.bytesMax = bytesMax;
        this.what = what;
        this.sink = sink;
    }

    static void read(Exchange exchange, int bytesMax, String what, Consumer<ByteBuffer> sink) {
        RequestHead head = exchange.head();
        if (head.contentLength() > bytesMax) {
            throw new Refused(Problem.tooLarge(what, bytesMax, head.contentLength()));
        }
        exchange.admit((int) Math.max(0, head.contentLength()));
        if (!head.hasBody()) {
            exchange.bodyComplete = true;
            sink.accept(ByteBuffer.wrap(EMPTY));
            return;
        }
        exchange.body = new BodyReader(exchange, bytesMax, what, sink);
        if (head.expectsContinue()) {
            exchange.request().response().writeContinue();
        }
    }

    /** Appends the next chunk, or rejects the request if that exceeds a limit. */
    void append(Buffer chunk) {
        int size = chunk.length();
        if (exchange.response().isCommitted()) {
            return;
        }
        if (size > bytesMax - length) {
            refuse(Problem.tooLarge(what, bytesMax, -1));
            return;
        }
        if (exchange.head().isChunked()) {
            try {
                exchange.charge(AdmittedRequest::addBytes, size);
            } catch (Refused tooMuch) {
                refuse(tooMuch.problem());
                return;
            }
        }
        reserve(size);
        chunk.getBytes(body, length);
        length += size;
    }

    void refuse(Problem problem) {
        body = EMPTY;
        exchange.response().send(problem);
    }

    /** Grows the buffer. Allocates the entire Content-Length immediately, because most bodies arrive in one chunk. */
    private void reserve(int more) {
        int needed = length + more;
        if (needed > body.length) {
            long contentLength = exchange.head().contentLength();
            int size = length == 0 ? needed : Math.min(bytesMax, 2 * needed);
            body = Arrays.copyOf(body, Math.max(needed, contentLength > 0 ? (int) contentLength : size));
        }
    }

    /** Passes the complete body to the handler. */
    void end() {
        if (exchange.response().isCommitted()) {
            return;
        }
        exchange.bodyComplete = true;
        long contentLength = exchange.head().contentLength();
        if (contentLength >= 0 && length != contentLength) {
            exchange.response()
                    .send(Problem.badRequest(
                            "the body has " + length + " bytes, but Content-Length is " + contentLength));
            return;
        }
        ByteBuffer complete = ByteBuffer.wrap(body, 0, length);
        body = EMPTY; // Free the buffer early: the command is a copy, and its commit may take long.
        try {
            exchange.checkProtectedMode();
            sink.accept(complete);
        } catch (Refused refused) {
            exchange.dispatcher.refuse(exchange, refused);
        } catch (RuntimeException unexpected) {
            exchange.fail(unexpected);
        }
    }
}
