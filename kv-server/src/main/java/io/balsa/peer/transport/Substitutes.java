package io.balsa.peer.transport;

import io.vertx.core.Future;
import io.vertx.core.net.HostAndPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds a peer while its host name does not lead to it: at its {@link PeerSource}, or at the IP address at which the
 * name last worked. Either may belong to an unrelated server, which would act on a real handshake. They therefore first
 * get an {@link Hello#identityQuery}. Owned by the event loop.
 */
final class Substitutes {
    /**
     * An IP address that stands in for {@code name}.
     *
     * @param hello identifies the server that is expected there
     * @param isSource whether this is the source address, at which only the same process is accepted
     */
    record Substitute(HostAndPort name, HostAndPort ip, Hello hello, boolean isSource) {
        boolean accepts(Hello response) {
            return isSource ? hello.isSameProcess(response) : hello.isSameServer(response);
        }

        String describe() {
            return ip + " (its " + (isSource ? "source" : "last") + " address, instead of " + name + ")";
        }
    }

    private final Supplier<@Nullable PeerSource> currentSource;
    private final Function<HostAndPort, Future<Hello>> identify;
    private final Set<Substitute> queried = new HashSet<>();
    private @Nullable Substitute last;

    Substitutes(Supplier<@Nullable PeerSource> currentSource, Function<HostAndPort, Future<Hello>> identify) {
        this.currentSource = currentSource;
        this.identify = identify;
    }

    /** Records that dialling {@code address} has reached the peer at {@code ip}. */
    void reached(HostAndPort address, String ip, Hello response) {
        last = Dialler.isIpAddress(address.host())
                ? null
                : new Substitute(address, HostAndPort.create(ip, address.port()), response, false);
    }

    void forgetLast() {
        last = null;
    }

    /** Queries the substitutes for {@code name} in the background, and reports each at which the peer responds. */
    void search(HostAndPort name, Consumer<Substitute> found) {
        for (Substitute candidate : candidates(name)) {
            if (queried.add(candidate)) {
                identify.apply(candidate.ip()).onComplete(response -> {
                    queried.remove(candidate);
                    if (response.succeeded()
                            && candidate.hello().isSameServer(response.result())
                            && candidates(name).contains(candidate)) {
                        found.accept(candidate);
                    }
                });
            }
        }
    }

    private List<Substitute> candidates(HostAndPort name) {
        List<Substitute> candidates = new ArrayList<>();
        PeerSource source = currentSource.get();
        HostAndPort sourceIp = source == null ? null : source.substituteFor(name);
        if (source != null && sourceIp != null) {
            candidates.add(new Substitute(name, sourceIp, source.hello(), true));
        }
        if (last != null && last.name().equals(name) && !last.ip().equals(sourceIp)) {
            candidates.add(last);
        }
        return candidates;
    }
}
