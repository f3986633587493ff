package io.balsa.client.internal.routing;

/** Gives tests in other packages access to the routing. */
public final class RoutingInternals {
    private RoutingInternals() {}

    public static void replaceCluster(Endpoints endpoints) {
        endpoints.replaceCluster("restored");
    }
}
