package io.balsa.junit;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientObserver;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.support.LeaseObserver;
import io.balsa.process.Ports;
import io.balsa.process.TcpProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/** The proxies between one client and the servers, and the leases that this client has received. Thread-safe. */
final class ClientLink implements ClientObserver, LeaseObserver, AutoCloseable {
    private final List<Integer> ports;
    private final List<TcpProxy> proxies = new ArrayList<>();
    /** Includes the leases that the client has lost or closed, because the servers may still have them. */
    private final NavigableSet<Long> leases = new ConcurrentSkipListSet<>();

    ClientLink(Collection<Integer> serverPorts) throws IOException {
        ports = Ports.free(serverPorts.size());
        try {
            for (int port : serverPorts) {
                proxies.add(new TcpProxy(ports.get(proxies.size()), port));
            }
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    List<String> urls() {
        return proxies.stream().map(proxy -> "http://127.0.0.1:" + proxy.port()).toList();
    }

    void cut() {
        for (TcpProxy proxy : proxies) {
            proxy.cut(TcpProxy.Direction.FORWARD);
            proxy.cut(TcpProxy.Direction.BACK);
        }
    }

    void heal() {
        proxies.forEach(TcpProxy::heal);
    }

    @Override
    public void leaseStarted(long id) {
        leases.add(id);
    }

    /** Revokes the newest lease first, so that no lock passes to another of this client's queue entries. */
    void endLeases(BalsaClient operator) {
        for (long lease : List.copyOf(leases.reversed())) {
            try {
                operator.endLease(lease);
            } catch (NotAppliedException failure) {
                if (!failure.code().equals("lease_not_found")) {
                    throw failure;
                }
            }
            leases.remove(lease);
        }
    }

    @Override
    public void close() {
        proxies.forEach(TcpProxy::close);
        Ports.release(ports);
    }
}
