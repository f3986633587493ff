package io.balsa.api;

import io.balsa.http.Exchange;
import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lets in who may see or change the cluster itself. What is done with keys is decided where it is done ({@link CallersNode}). */
final class Gate {
    private final Answers answers;

    private final boolean hasAuthSetting;

    Gate(Answers answers, boolean hasAuthSetting) {
        this.hasAuthSetting = hasAuthSetting;
        this.answers = answers;
    }

    /** Goes on with {@code next} if the caller is an operator, or access is not limited, as a majority knows it. */
    void operates(Exchange exchange, Runnable next) {
        ask(exchange, Role.OfCluster.OPERATE, next);
    }

    /** The same for who only wants to see something. What this server knows is enough for a yes: people look when there is no leader. */
    void lets(Exchange exchange, Role.OfCluster right, Runnable next) {
        if (answers.node.access().may(answers.callers.credential(exchange), right)) {
            next.run();
        } else {
            ask(exchange, right, next);
        }
    }

    /**
     * Goes on with {@code next} if what this server knows allows it, once it knows all that a majority does. Later the watch itself looks
     * after its rights.
     */
    void watches(Exchange exchange, Predicate<Access> allowed, Runnable next) {
        if (allowed.test(answers.node.access())) {
            next.run();
            return;
        }
        ask(exchange, new Query.May(Role.OfCluster.NOTHING), result -> {
            Access access = answers.node.access();
            if (result instanceof ReadResult.Refused refused) {
                answers.refused(exchange, refused.reason(), refused.leader(), refused.term());
            } else if (allowed.test(access)) {
                next.run();
            } else {
                answers.denied(exchange, access.userOf(answers.callers.credential(exchange)) != null);
            }
        });
    }

    /** Continues with {@code next} if a majority confirms that the caller has this permission. */
    void ask(Exchange exchange, Role.OfCluster right, Runnable next) {
        ask(exchange, new Query.May(right), result -> answered(exchange, result, next));
    }

    private void ask(Exchange exchange, Query query, Consumer<ReadResult> then) {
        answers.named(exchange);
        exchange.delegate();
        answers.node.read(
                new Query.By(answers.callers.credential(exchange), query),
                Consistency.LINEARIZABLE,
                Common.timeoutMillis(exchange.parameters()),
                exchange.then(then));
    }

    private void answered(Exchange exchange, ReadResult result, Runnable next) {
        if (result instanceof ReadResult.Served served) {
            if (served.result() instanceof QueryResult.Denied denied) {
                answers.denied(exchange, denied.known());
            } else {
                next.run();
            }
            return;
        }
        Access access = answers.node.access();
        // A lagging follower may not know that authentication is on, and the leader trusts what it forwards.
        if (access.isOn() || Answers.forwards(exchange) || (hasAuthSetting && !access.isTurnedOff())) {
            ReadResult.Refused refused = (ReadResult.Refused) result;
            answers.refused(exchange, refused.reason(), refused.leader(), refused.term());
        } else {
            next.run(); // It cannot be done without a leader, and says so itself.
        }
    }
}
