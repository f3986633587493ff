package io.balsa.client;

import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Invocation;
import io.balsa.client.internal.net.HostResolver;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.protocol.TxnResponse;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.routing.StatusCheck;
import io.balsa.client.internal.support.Scheduler;
import java.io.IOException;

/** What tests in other packages need of a client beyond its API. */
public final class ClientInternals {
    private ClientInternals() {}

    public static Invocation.Shared shared(Endpoints endpoints, HttpTransport transport, Scheduler clock) {
        return new Invocation.Shared(
                new LeaderSearch(endpoints, transport, transport, clock, () -> true),
                new StatusCheck(endpoints, transport, clock, Runnable::run),
                new RetryPacer(clock),
                TokenSource.NONE,
                new Exceptions(),
                clock,
                fence -> {});
    }

    public static ClientBuilder withResolver(ClientBuilder builder, HostResolver.Resolver resolver) {
        return builder.resolver(resolver);
    }

    public static String clusterUuid(BalsaClient client) {
        return client.calls.cluster().uuid();
    }

    /** Returns the number of requests that await a response, without watches and long polls. */
    public static int requestsInFlight(BalsaClient client) {
        return client.calls.transport().inFlight();
    }

    public static BalsaClient client(ClientParts parts) {
        return new BalsaClient(parts);
    }

    public static ClientParts parts(BalsaClient client) {
        return client.parts;
    }

    public static Calls calls(BalsaClient client) {
        return client.calls;
    }

    public static TxnResult readResult(HttpTransport.Reply reply, Txn txn) throws IOException {
        return TxnResponse.read(reply, txn.request, TxnResult::new);
    }
}
