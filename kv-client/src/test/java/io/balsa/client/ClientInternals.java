package io.balsa.client;

import io.balsa.client.internal.net.HostResolver;

/** What tests in other packages need of a client beyond its API. */
public final class ClientInternals {
    private ClientInternals() {}

    public static ClientBuilder withResolver(ClientBuilder builder, HostResolver.Resolver resolver) {
        return builder.resolver(resolver);
    }

    public static String clusterUuid(BalsaClient client) {
        return client.calls.cluster().uuid();
    }

    /** Returns the number of requests that await a response, without watches and long polls. */
    public static int requestsInFlight(BalsaClient client) {
        return client.calls.watches().transport.inFlight();
    }
}
