package io.balsa.cli.doctor;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks that the configured addresses let the servers reach each other. It sends nothing to them. */
final class NetworkCheck {
    private final ServerPlan plan;
    private final Resolver resolver;

    /** Resolves host names. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    NetworkCheck(ServerPlan plan, Resolver resolver) {
        this.plan = plan;
        this.resolver = resolver;
    }

    void run(Diagnosis diagnosis) {
        Map<String, Boolean> loopback = new TreeMap<>();
        for (Map.Entry<String, String> peer : new TreeMap<>(plan.peers()).entrySet()) {
            String host = peer.getValue();
            try {
                loopback.put(
                        peer.getKey(), Arrays.stream(resolver.resolve(host)).allMatch(InetAddress::isLoopbackAddress));
            } catch (UnknownHostException unknown) {
                diagnosis.finding(
                        "peer-unknown",
                        peer.getKey() + "=" + host,
                        "this machine cannot resolve the host name",
                        "Correct the name in --peers, or add it to DNS or /etc/hosts.");
            }
        }
        diagnosis.fact(
                "servers",
                new TreeMap<>(plan.peers())
                        .entrySet().stream()
                                .map(peer -> peer.getKey() + "=" + peer.getValue())
                                .collect(Collectors.joining(", ")));
        boolean isSpread = loopback.containsValue(false);
        loopback.forEach((id, isLoopback) -> {
            if (isSpread && isLoopback) {
                diagnosis.finding(
                        "peer-loopback",
                        id + "=" + plan.peers().get(id),
                        "this is a loopback address, so servers on other machines cannot reach " + id + " through it",
                        id.equals(plan.id())
                                ? "Use an address that the other servers can reach. Check"
                                        + " whether /etc/hosts maps the host name to 127.0.1.1."
                                : "Use the network address of that server in --peers.");
            }
        });
        if (isSpread && isLoopback(plan.raft().host()) && !loopback.getOrDefault(plan.id(), true)) {
            diagnosis.finding(
                    "raft-loopback",
                    "--raft " + plan.raft(),
                    "other servers connect to this server at " + plan.advertised()
                            + ", but it listens only on a loopback address",
                    "Use --raft " + plan.advertised() + ":" + plan.raft().port() + ", or listen on 0.0.0.0.");
        }
    }

    private boolean isLoopback(String host) {
        try {
            return Arrays.stream(resolver.resolve(host)).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}
