package io.balsa.limits;

import io.balsa.etcd.AllMethods;
import io.balsa.etcd.rpc.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Many clients that call one method of the etcd port, each with the next of its {@link RequestShape}s.
 *
 * @param method the method
 * @param isGrpc whether they use gRPC or the JSON gateway
 * @param authenticated whether they have a token; authentication is always on
 * @param arrival how they arrive
 * @param atFollower whether they call a follower or the leader
 */
record GeneratedCase(Method<?, ?> method, boolean isGrpc, boolean authenticated, Arrival arrival, boolean atFollower) {
    /** All clients keep their connections open until the heap has been measured. */
    enum Arrival {
        AT_ONCE(1_000),
        /** No budget for requests in flight rejects these, so they show what remains afterwards. */
        ONE_AT_A_TIME(300),
        /** Every third client stops in the middle of its request, and none reads. */
        STALLED(1_000);

        final int clients;

        Arrival(int clients) {
            this.clients = clients;
        }
    }

    /** Returns every combination. The role of the server alternates, so that each method and arrival meets both. */
    static List<GeneratedCase> all() {
        List<GeneratedCase> cases = new ArrayList<>();
        for (Method<?, ?> method : AllMethods.list()) {
            for (boolean isGrpc : method.kind() == Method.Kind.PROBE ? List.of(false) : List.of(true, false)) {
                for (boolean authenticated : List.of(false, true)) {
                    for (Arrival arrival : Arrival.values()) {
                        cases.add(new GeneratedCase(
                                method,
                                isGrpc,
                                authenticated,
                                arrival,
                                (isGrpc == authenticated) == (arrival == Arrival.AT_ONCE)));
                    }
                }
            }
        }
        return cases;
    }

    @Override
    public String toString() {
        return String.join(
                " ",
                method.name().substring(method.name().indexOf('/') + 1),
                isGrpc ? "gRPC" : "JSON",
                authenticated ? "authenticated" : "anonymous",
                arrival.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                atFollower ? "follower" : "leader");
    }
}
