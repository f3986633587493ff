package io.balsa.api.support;

import io.balsa.api.auth.AccessWrites;
import io.balsa.api.lease.TtlRefresh;
import io.balsa.http.Exchange;
import io.balsa.http.Headers;
import io.balsa.http.JsonBuffer;
import io.balsa.http.Parameter;
import io.balsa.http.Problem;
import io.balsa.http.Refused;
import io.balsa.http.Utf8;
import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.WriteResult;
import io.balsa.node.WriteWeight;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One write of a key or a range on its way to the node, which replies on Raft's thread, and back to its event loop. */
public final class Write implements Consumer<WriteResult>, Runnable {
    /** Whether the answer has what was there before. */
    public static final Parameter PREV = new Parameter("prev");

    private final Responses responses;
    private final Exchange exchange;
    /** Null: of a range. */
    private final @Nullable Key key;
    /** The write under another condition, where the client allows for several; null: there is one. */
    private final @Nullable Function<Precondition, Command> underAnother;
    /** A second attempt cannot apply it twice. */
    private final boolean repeatable;
    /** Null: {@link #answer} does it. */
    private final @Nullable Answer answer;

    private @Nullable WriteResult result;

    private Write(
            Responses responses,
            Exchange exchange,
            @Nullable Key key,
            @Nullable Function<Precondition, Command> underAnother,
            boolean repeatable,
            @Nullable Answer answer) {
        this.responses = responses;
        this.exchange = exchange;
        this.key = key;
        this.underAnother = underAnother;
        this.repeatable = repeatable;
        this.answer = answer;
    }

    /** Answers what became of a command that {@link #answer} does not know. */
    public interface Answer {
        /** Not called for an outcome that is a {@link Problem}. */
        void send(Outcome outcome);
    }

    /** The same for any other command; without an idempotency key a second attempt may apply it twice. */
    public static void start(Responses responses, Exchange exchange, Command command, Answer answer) {
        start(responses, exchange, null, command, Precondition.NONE, null, answer);
    }

    /** Gives {@code command} to the node and answers with what became of it. */
    public static void start(
            Responses responses, Exchange exchange, @Nullable Key key, Command command, Precondition condition) {
        start(responses, exchange, key, command, condition, null, null);
    }

    /**
     * The same for a key whose {@code If-Match} names several revisions. A command has one as its condition, so the first attempt
     * says at which one the key is, and another one follows if that is among them. What comes behind it on the connection has to
     * wait, or it would get between the two.
     */
    public static void startUnderSeveral(
            Responses responses,
            Exchange exchange,
            Key key,
            Function<Precondition, Command> underAnother,
            Precondition first) {
        if (exchange.head().idempotencyKey() != null) {
            throw new Refused(Problem.badRequest("If-Match must contain a single revision when it is combined with an Idempotency-Key"));
        }
        exchange.holdBackOthers();
        start(responses, exchange, key, underAnother.apply(first), first, underAnother, null);
    }

    private static void start(
            Responses responses,
            Exchange exchange,
            @Nullable Key key,
            Command command,
            Precondition condition,
            @Nullable Function<Precondition, Command> underAnother,
            @Nullable Answer answer) {
        long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        String id = exchange.head().idempotencyKey();
        Command guarded = FencingTokens.guard(exchange, command);
        ByteBuffer encoded = CommandCodec.encode(id == null ? guarded : new Command.Once(idempotencyKey(id), guarded));
        boolean renews = command instanceof LeaseCommand.KeepAlive;
        boolean repeatable = id != null || (isRepeatable(condition) && underAnother == null) || renews;
        Write write = new Write(responses, exchange, key, underAnother, repeatable, answer);
        exchange.delegate();
        if (Responses.forwards(exchange)) {
            exchange.holdBackOthers(); // Forwarding does not keep the order of pipelined writes.
        }
        Node node = responses.node(exchange);
        long since = id == null ? -1 : exchange.head().idempotencySince();
        if (WriteWeight.isHeavy(command)) {
            exchange.holdBackOthers(); // A pipelined write must not overtake this one.
        }
        if (renews && since < 0) {
            responses.renewals.add(() -> node.write(encoded, timeoutMillis, write));
        } else {
            write.submit(node, encoded, since, timeoutMillis);
        }
    }

    /** Starts a change of users, roles or tokens; see {@link AccessWrites#write}. */
    public static void startWithFallback(
            Responses responses, Exchange exchange, Command command, Command fallback, Answer answer) {
        exchange.delegate();
        AccessWrites.write(
                responses.node(exchange),
                command,
                fallback,
                CommonParameters.timeoutMillis(exchange.parameters()),
                new Write(responses, exchange, null, null, false, answer));
    }

    private void submit(Node node, ByteBuffer command, long since, long timeoutMillis) {
        if (since >= 0) {
            node.writeOnce(command, since, timeoutMillis, this);
        } else {
            node.write(command, timeoutMillis, this);
        }
    }

    /** A write under this condition takes place once at most. */
    public static boolean isRepeatable(Precondition condition) {
        return condition instanceof Precondition.Absent || condition instanceof Precondition.ModRevision;
    }

    private static IdempotencyKey idempotencyKey(String text) {
        // Headers come as Latin-1; the bytes are what counts.
        byte[] bytes = StructuredString.read(text).getBytes(StandardCharsets.ISO_8859_1);
        if (!Utf8.isValid(bytes)) {
            throw new Refused(Problem.badRequest("the Idempotency-Key is not valid UTF-8"));
        }
        checkIdempotencyKey(bytes.length);
        return new IdempotencyKey(new String(bytes, StandardCharsets.UTF_8));
    }

    /** Throws {@link Refused} for a length in bytes that is not allowed. */
    public static void checkIdempotencyKey(int length) {
        if (length == 0 || length > IdempotencyKey.BYTES_MAX) {
            throw new Refused(Problem.badRequest(
                    "an Idempotency-Key must have 1 to " + IdempotencyKey.BYTES_MAX + " bytes, not " + length));
        }
    }

    @Override
    public void accept(WriteResult reply) {
        result = reply;
        exchange.resume(this, reply instanceof WriteResult.Applied applied ? ResultSizes.of(applied.outcome()) : 0);
    }

    @Override
    public void run() {
        WriteResult reply = Objects.requireNonNull(result);
        if (reply instanceof WriteResult.Applied applied) {
            if (applied.outcome() instanceof Outcome.Denied denied) {
                responses.denied(exchange, denied.known());
            } else if (!triesAgain(applied.outcome())) {
                responses.raftHeaders(exchange, leader(), applied.term());
                responses.revisionHeader(exchange, applied.outcome().revision());
                long replayed = TtlRefresh.replayedLease(exchange, applied);
                if (replayed == 0) {
                    answer(applied.outcome());
                } else {
                    TtlRefresh.replay(responses, exchange, replayed, applied.outcome(), this::answer);
                }
            }
        } else if (reply instanceof WriteResult.NotApplied refused) {
            responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
        } else if (reply instanceof WriteResult.Unknown unknown) {
            responses.raftHeaders(exchange, unknown.leader(), unknown.term());
            exchange.send(Problems.of(unknown.reason(), unknown.leader(), repeatable));
        }
    }

    private @Nullable NodeId leader() {
        NodeStatus status = responses.node.status();
        return Responses.forwards(exchange) ? status.leader() : status.id();
    }

    /** Makes another attempt where one failed and the key is at a revision that the client has named, too. */
    private boolean triesAgain(Outcome outcome) {
        if (underAnother == null
                || !(outcome instanceof Outcome.PreconditionFailed failed)
                || failed.modRevision() == 0
                || !Conditions.match(exchange.head().ifMatch(), failed.modRevision())) {
            return false;
        }
        Command next =
                FencingTokens.guard(exchange, underAnother.apply(new Precondition.ModRevision(failed.modRevision())));
        responses
                .node(exchange)
                .write(CommandCodec.encode(next), CommonParameters.timeoutMillis(exchange.parameters()), this);
        return true;
    }

    private void answer(Outcome outcome) {
        Problem problem = Problems.of(outcome);
        if (problem != null) {
            refused(problem, outcome instanceof Outcome.PreconditionFailed failed ? failed.modRevision() : 0);
            return;
        }
        if (answer != null) {
            answer.send(outcome);
            return;
        }
        JsonBuffer json = exchange.json();
        json.beginObject();
        int status = 200;
        if (outcome instanceof Outcome.Written written) {
            exchange.header(Headers.ETAG, EntityTags.ofJson(written.modRevision()));
            KeyJson.fields(json, Objects.requireNonNull(key), written);
            LeaseParameters.field(json, exchange.parameters(), written);
            previous(json, written.previous());
            status = written.created() ? 201 : 200;
        } else if (outcome instanceof Outcome.Deleted deleted) {
            KeyJson.fields(json, deleted);
            previous(json, deleted.previous());
        }
        json.endObject();
        exchange.send(status, json);
    }

    /** @param modRevision the key's; 0: it does not exist, or that is not what is wrong */
    private void refused(Problem problem, long modRevision) {
        if (modRevision > 0) {
            exchange.header(Headers.ETAG, EntityTags.ofJson(modRevision));
        }
        boolean looksRight =
                modRevision > 0 && Conditions.namesWeakly(exchange.head().ifMatch(), modRevision);
        exchange.send(looksRight ? Problems.weakTag(modRevision) : problem);
    }

    private void previous(JsonBuffer json, @Nullable KeyValue previous) {
        if (!exchange.parameters().flag(PREV)) {
            return;
        }
        if (previous == null) {
            json.nullField("prev");
        } else {
            json.beginObject("prev");
            KeyJson.fields(json, previous, true);
            json.endObject();
        }
    }
}
