package io.balsa.benchmarks.fleet;

import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Semaphore;

/** The implementations of an {@link Instance}. */
enum InstanceKind {
    /** A light imitation of Balsa's Java client. */
    BALSA,
    /** The same, with the servers of another build. */
    OTHER,
    /** Balsa's Java client itself, for at most a few hundred instances. */
    JAVA,
    /** A light imitation of etcd's Go client with its {@code concurrency} package. */
    ETCD;

    /** Returns whether a loss fails the run. The other kinds are only for comparison. */
    boolean mustPass() {
        return this == BALSA || this == JAVA;
    }

    Instance create(
            int number,
            int elections,
            EventLoop loop,
            List<InetSocketAddress> servers,
            Security security,
            Semaphore lossesToLog) {
        return switch (this) {
            case BALSA, OTHER ->
                new BalsaInstance(
                        number, elections, new Router(loop, servers, new Pools(number, loop, security)), lossesToLog);
            case JAVA -> new JavaInstance(number, elections, servers);
            case ETCD -> new EtcdInstance(number, elections, loop, servers);
        };
    }
}
