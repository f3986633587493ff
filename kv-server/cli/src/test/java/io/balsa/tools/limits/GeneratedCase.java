package io.balsa.tools.limits;

import io.balsa.port.etcd.AllMethods;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Many clients that call one method of the etcd port. Each {@link RequestShape} is sent, and most clients repeat
 * either the well-formed or the malformed ones.
 *
 * @param method the method
 * @param malformed whether most requests are malformed
 * @param isGrpc whether they use gRPC or the JSON gateway
 * @param authenticated whether they have a token; authentication is always on
 * @param arrival how they arrive
 * @param atFollower whether they call a follower or the leader
 */
record GeneratedCase(
        Method<?, ?> method,
        boolean malformed,
        boolean isGrpc,
        boolean authenticated,
        Arrival arrival,
        boolean atFollower) {
    /** All clients keep their connections open until the heap has been measured. */
    enum Arrival {
        AT_ONCE(1_000),
        /** These stay within the in-flight budgets, so they reveal memory that is retained after a request. */
        ONE_AT_A_TIME(300),
        /** Every third client stops in the middle of its request, and none reads. */
        STALLED(1_000);

        final int clients;

        Arrival(int clients) {
            this.clients = clients;
        }
    }

    /** Returns every combination. All methods share the parsers, so only two are flooded with malformed requests. */
    static List<GeneratedCase> all() {
        List<GeneratedCase> cases = new ArrayList<>();
        List<Method<?, ?>> methods = new ArrayList<>(AllMethods.list());
        // Passwords are hashed only for a user that exists.
        methods.remove(Methods.AUTHENTICATE);
        methods.add(methods.indexOf(Methods.USER_ADD) + 1, Methods.AUTHENTICATE);
        methods.forEach(method -> cases.addAll(of(method, false)));
        cases.addAll(of(Methods.TXN, true));
        cases.addAll(of(Methods.WATCH, true));
        return cases;
    }

    /** Alternates between leader and follower, so that each method and arrival pattern is tested on both. */
    private static List<GeneratedCase> of(Method<?, ?> method, boolean malformed) {
        List<GeneratedCase> cases = new ArrayList<>();
        for (boolean isGrpc : encodings(method)) {
            // The other cases need authentication to stay on.
            for (boolean authenticated : method.equals(Methods.AUTH_DISABLE) ? List.of(false) : List.of(false, true)) {
                for (Arrival arrival : Arrival.values()) {
                    boolean atFollower = (isGrpc == authenticated) == (arrival == Arrival.AT_ONCE);
                    cases.add(new GeneratedCase(method, malformed, isGrpc, authenticated, arrival, atFollower));
                }
            }
        }
        return cases;
    }

    /** Returns the shapes that are sent once. */
    List<RequestShape> rareShapes() {
        return malformed ? RequestShape.wellFormed(method) : RequestShape.malformed(method);
    }

    /** Returns the shapes that the remaining clients send in turn. */
    List<RequestShape> repeatedShapes() {
        return malformed ? RequestShape.malformed(method) : RequestShape.wellFormed(method);
    }

    /** Probes have no gRPC method, and the gateway does not serve gRPC's health service. */
    private static List<Boolean> encodings(Method<?, ?> method) {
        if (method.kind() == Method.Kind.PROBE) {
            return List.of(false);
        }
        return method.paths().isEmpty() ? List.of(true) : List.of(true, false);
    }

    @Override
    public String toString() {
        return String.join(
                " ",
                (malformed ? "malformed " : "")
                        + method.name().substring(method.name().indexOf('/') + 1),
                isGrpc ? "gRPC" : "JSON",
                authenticated ? "authenticated" : "anonymous",
                arrival.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                atFollower ? "follower" : "leader");
    }
}
