package io.balsa.client.internal.call;

import io.balsa.client.CallObserver;
import io.balsa.client.internal.batch.Sender;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.support.OneLine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reports the attempts and the result of one call to its observers. Thread-safe. */
public final class ObservedCall {
    private final Observers dispatcher;
    private final List<CallObserver> observers;
    private final Map<String, String> headers = new HashMap<>();

    ObservedCall(Observers dispatcher, List<CallObserver> observers) {
        this.dispatcher = dispatcher;
        this.observers = List.copyOf(observers);
        dispatcher.dispatch(this.observers, observer -> dispatcher.addHeaders(observer.headers(), headers));
    }

    public <T> Operation<T> withObserverHeaders(Operation<T> operation) {
        return headers.isEmpty() ? operation : operation.with(headers);
    }

    /** Wraps a sender so that the observers see each attempt's outcome before the call does. */
    public Sender reporting(Sender sender) {
        return (endpoint, operation, cluster) ->
                new Attempted(sender.open(endpoint, operation, cluster), endpoint, operation);
    }

    /** Wraps a result so that the observers see it before the caller does. */
    public <T> CompletableFuture<T> reporting(CompletableFuture<T> result) {
        return Futures.map(
                result,
                value -> {
                    dispatcher.dispatch(observers, observer -> observer.ended(null));
                    return value;
                },
                failure -> {
                    dispatcher.dispatch(observers, observer -> observer.ended(failure));
                    throw failure;
                });
    }

    private void attempted(Endpoint server, @Nullable String problem) {
        dispatcher.dispatch(observers, observer -> observer.attempted(server.url(), problem));
    }

    /** Describes why an attempt failed, or returns null if it succeeded. */
    private static @Nullable String problem(
            Operation<?> operation, HttpTransport.@Nullable Reply reply, @Nullable Throwable failure) {
        if (reply == null) {
            return OneLine.of(String.valueOf(TransportException.of(failure).getMessage()));
        }
        Outcome outcome = Outcome.of(reply);
        if (outcome instanceof Outcome.Redirect elsewhere) {
            return "redirected to " + elsewhere.leader();
        }
        boolean isDone = outcome instanceof Outcome.Done
                || (outcome instanceof Outcome.Refused refused && operation.isValidResult(refused.problem()));
        return isDone ? null : Outcome.text(reply);
    }

    private final class Attempted implements HttpTransport.Exchange {
        private final HttpTransport.Exchange exchange;
        private final CompletableFuture<HttpTransport.Reply> reply;

        Attempted(HttpTransport.Exchange exchange, Endpoint endpoint, Operation<?> operation) {
            this.exchange = exchange;
            this.reply = exchange.reply()
                    .whenComplete((response, failure) -> attempted(endpoint, problem(operation, response, failure)));
        }

        @Override
        public void start() {
            exchange.start();
        }

        @Override
        public CompletableFuture<HttpTransport.Reply> reply() {
            return reply;
        }

        @Override
        public boolean maybeSent() {
            return exchange.maybeSent();
        }

        @Override
        public void abort() {
            exchange.abort();
        }

        @Override
        public boolean abortUnsent(String why) {
            return exchange.abortUnsent(why);
        }

        @Override
        public void markOverdue() {
            exchange.markOverdue();
        }

        @Override
        public HttpTransport.Transfer transfer() {
            return exchange.transfer();
        }
    }
}
