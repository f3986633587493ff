package io.balsa.port.http.support;

import io.balsa.kv.Outcome;
import io.balsa.node.NodeStatus;
import io.balsa.node.ResultSizes;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Problem;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the result of a command on the Raft thread and sends the response on the request's event loop. This class sends all error
 * responses; a subclass sends the successful one.
 */
public abstract class WriteResponder implements Consumer<WriteResult>, Runnable {
    protected final Exchange exchange;

    private final Responses responses;
    private final boolean idempotent;
    private @Nullable WriteResult result;

    /** Creates a responder. {@code idempotent} means that a retry is safe even without an idempotency key. */
    protected WriteResponder(Responses responses, Exchange exchange, boolean idempotent) {
        this.responses = responses;
        this.exchange = exchange;
        this.idempotent = idempotent;
    }

    public static WriteResponder of(Responses responses, Exchange exchange, Consumer<Outcome> respond) {
        return new WriteResponder(responses, exchange, false) {
            @Override
            protected void succeeded(WriteResult.Applied applied) {
                respond.accept(applied.outcome());
            }
        };
    }

    /** Sends the response for an outcome that is not an error. */
    protected abstract void succeeded(WriteResult.Applied applied);

    /** May submit another command instead of responding, and returns whether it did. */
    protected boolean retries(WriteResult.Applied applied) {
        return false;
    }

    /** Returns the error that an outcome stands for, or null for a success. */
    protected @Nullable Problem problem(Outcome outcome) {
        return Problems.of(outcome);
    }

    @Override
    public void accept(WriteResult reply) {
        result = reply;
        exchange.resume(this, reply instanceof WriteResult.Applied applied ? ResultSizes.of(applied.outcome()) : 0);
    }

    @Override
    public void run() {
        WriteResult reply = Objects.requireNonNull(result);
        switch (reply) {
            case WriteResult.Applied(Outcome.Denied denied, var _, var _) ->
                responses.denied(exchange, denied.authenticated());
            case WriteResult.Applied applied -> {
                if (!retries(applied)) {
                    applied(applied);
                }
            }
            case WriteResult.NotApplied refused ->
                responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
            case WriteResult.Unknown unknown -> {
                boolean retryable = idempotent
                        || exchange.head().idempotencyKey() != null
                        || exchange.parameters().has(WriteIds.WRITE_ID);
                responses.raftHeaders(exchange, unknown.leader(), unknown.term());
                exchange.response().send(Problems.of(unknown.reason(), unknown.leader(), retryable));
            }
        }
    }

    private void applied(WriteResult.Applied applied) {
        Outcome outcome = applied.outcome();
        NodeStatus status = responses.node.status();
        responses.raftHeaders(exchange, exchange.wantsForwarding() ? status.leader() : status.id(), applied.term());
        responses.revisionHeader(exchange, outcome.revision());
        if (exchange.parameters().has(WriteIds.WRITE_ID) || isKeyWrite(outcome)) {
            responses.writeSinceHeader(exchange, applied.index());
        }
        Problem problem = problem(outcome);
        if (problem == null) {
            succeeded(applied);
        } else {
            refused(problem, outcome instanceof Outcome.PreconditionFailed failed ? failed.modRevision() : 0);
        }
    }

    private static boolean isKeyWrite(Outcome outcome) {
        return outcome instanceof Outcome.Written
                || outcome instanceof Outcome.Deleted
                || outcome instanceof Outcome.Transacted;
    }

    /**
     * Sends the error. If a precondition failed on an existing key, {@code modRevision} is that key's revision; in all
     * other cases it is 0.
     */
    private void refused(Problem problem, long modRevision) {
        if (modRevision > 0) {
            exchange.response().header(Headers.ETAG, EntityTags.ofJson(modRevision));
        }
        boolean weakTagMatches =
                modRevision > 0 && Conditions.hasTagWeakly(exchange.head().ifMatch(), modRevision);
        exchange.response().send(weakTagMatches ? Problems.weakTag(modRevision) : problem);
    }
}
