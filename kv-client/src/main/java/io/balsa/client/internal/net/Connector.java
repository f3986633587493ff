package io.balsa.client.internal.net;

import io.netty.channel.Channel;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Opens TCP or TLS connections to one endpoint. It tries every address of the host name, and resolves the name again if
 * none responds, because the server may have moved. Confined to the event loop.
 */
final class Connector {
    /** After this long, the addresses of the previous lookup are tried while a slow one continues. */
    private static final long LOOKUP_WAIT_MILLIS = 500;

    /** The requester of a connection. Its methods are called on the event loop. */
    interface Caller {
        /** Returns whether the connection is no longer needed. */
        boolean isCancelled();

        /**
         * Takes over a connected channel.
         *
         * @param hostHeader the value for the {@code Host} header
         */
        void connected(Channel channel, String hostHeader);

        /** Called if no connection could be opened. */
        void notConnected(String why, @Nullable Throwable cause);
    }

    private final Endpoint endpoint;
    private final EventLoop loop;
    private final HostResolver names;
    private final Tls tls;
    private final ConnectionListener observers;
    private final int connectMillisMax;
    private final String hostHeader;
    /** The endpoint's IP address, or null if it has a host name. */
    private final @Nullable InetAddress address;

    private final HostAddresses addresses;
    private final LateHandshakes lateHandshakes = new LateHandshakes();
    private final boolean needsVerification;

    /** Creates a connector whose {@code connectTimeout} covers both the TCP connect and the TLS handshake. */
    Connector(
            Endpoint endpoint,
            EventLoop loop,
            HostResolver names,
            HostAddresses addresses,
            Tls tls,
            Duration connectTimeout,
            ConnectionListener observers) {
        this.endpoint = endpoint;
        this.loop = loop;
        this.names = names;
        this.addresses = addresses;
        this.tls = tls;
        this.observers = observers;
        this.connectMillisMax = Math.clamp(connectTimeout.toMillis(), 1, Integer.MAX_VALUE);
        this.address = endpoint.address();
        this.hostHeader = endpoint.authority();
        this.needsVerification = tls.plainText().needsVerification(endpoint);
    }

    Endpoint endpoint() {
        return endpoint;
    }

    HostAddresses addresses() {
        return addresses;
    }

    long timeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(connectMillisMax);
    }

    void connect(Caller caller) {
        if (endpoint.isTls()) {
            var _ = tls.context().whenCompleteAsync((context, unusable) -> connect(caller, context, unusable), loop);
            return;
        }
        String denialReason = tls.plainText().denialReason(endpoint);
        if (denialReason.isEmpty()) {
            search(new Search(caller, null));
        } else {
            caller.notConnected(denialReason, new TlsException(denialReason, null));
        }
    }

    private void connect(Caller caller, @Nullable SSLContext context, @Nullable Throwable unusable) {
        if (context == null) {
            caller.notConnected(reason(unusable), unusable);
        } else {
            search(new Search(caller, context));
        }
    }

    private void search(Search search) {
        List<InetAddress> known = addresses.reusable();
        if (address != null) {
            search.tryOnly(address);
        } else if (!known.isEmpty()) {
            search.tryNext(Candidates.listed(known));
        } else {
            search.lookUp(addresses.mustBypassCache());
        }
    }

    /**
     * The addresses that are left to try.
     *
     * @param isListed false if they come from an outdated lookup, so that another service may have them now
     */
    private record Candidates(Iterator<InetAddress> addresses, boolean isListed) {
        static Candidates listed(List<InetAddress> addresses) {
            return new Candidates(addresses.iterator(), true);
        }
    }

    /** Tries the endpoint's addresses in turn for one caller, and the previous ones too if a lookup is slow or fails. */
    private final class Search {
        private final Caller caller;
        /** The TLS context, or null for plain HTTP. */
        private final @Nullable SSLContext context;

        private final Set<InetAddress> tried = new HashSet<>();
        private boolean hasBypassedCache;
        private boolean hasFallenBack;
        private int unfinishedLists = 1;
        private boolean isConnected;
        private @Nullable Throwable failure;

        Search(Caller caller, @Nullable SSLContext context) {
            this.caller = caller;
            this.context = context;
        }

        void tryOnly(InetAddress given) {
            hasBypassedCache = true;
            tryNext(Candidates.listed(List.of(given)));
        }

        void lookUp(boolean bypassCache) {
            hasBypassedCache = bypassCache;
            Future<?> slow = loop.schedule(this::fallBack, LOOKUP_WAIT_MILLIS, TimeUnit.MILLISECONDS);
            var _ = names.lookUp(endpoint.host(), bypassCache)
                    .whenCompleteAsync(
                            (found, unknown) -> {
                                slow.cancel(false);
                                if (found == null) {
                                    lookupFailed(unknown);
                                } else if (addresses.acceptLookup(found, bypassCache)) {
                                    tryNext(Candidates.listed(addresses.resolved(found)));
                                } else {
                                    lookUp(true);
                                }
                            },
                            loop);
        }

        /** No better address is coming, so only a token is a reason to distrust the previous ones. */
        private void lookupFailed(Throwable unknown) {
            failure = failure == null ? unknown : failure;
            boolean hasToken = tls.plainText().hasToken();
            if (hasToken) {
                fallBack();
            }
            tryNext(Candidates.listed(hasToken ? List.of() : addresses.lastResolved()));
        }

        private void fallBack() {
            if (!hasFallenBack && !addresses.lastResolved().isEmpty()) {
                hasFallenBack = true;
                unfinishedLists++;
                tryNext(new Candidates(addresses.lastResolved().iterator(), false));
            }
        }

        void tryNext(Candidates left) {
            while (left.addresses.hasNext() && !isConnected && !caller.isCancelled()) {
                InetAddress next = left.addresses.next();
                // A TLS handshake needs a response anyway, and proves the name. The last address has no alternative.
                boolean needsProbe =
                        context == null && (left.addresses.hasNext() || !left.isListed || needsVerification);
                boolean isNew = left.isListed ? tried.add(next) : !tried.contains(next);
                if (isNew && (needsProbe ? probe(next, left) : dial(next, left))) {
                    return;
                }
            }
            if (isConnected) {
                return;
            }
            if (!hasBypassedCache && !caller.isCancelled()) {
                lookUp(true);
            } else if (--unfinishedLists == 0) {
                caller.notConnected(reason(failure), failure);
            }
        }

        /** Like {@link #dial}, but first checks that the server responds, at an outdated address as the same cluster. */
        private boolean probe(InetAddress next, Candidates left) {
            try {
                var response = AddressProbe.start(
                        loop, new InetSocketAddress(next, endpoint.port()), hostHeader, connectMillisMax);
                response.addListener(end -> {
                    if (!end.isSuccess()) {
                        failed(end.cause());
                        addresses.unresponsive(next);
                    }
                    boolean isForeign = needsVerification
                            && end.isSuccess()
                            && !response.getNow().contains("Raft-Node");
                    if (isForeign) {
                        failed(new IOException("not a Balsa server, so the token was not sent; set the endpoints"));
                    }
                    boolean isUsable = end.isSuccess()
                            && !isForeign
                            && (left.isListed || addresses.isSameCluster(response.getNow()));
                    if (!isUsable || isConnected || !dial(next, left)) {
                        tryNext(left);
                    }
                });
                return true;
            } catch (RuntimeException noSocket) {
                failure = noSocket;
                return false;
            }
        }

        /** Starts connecting. Returns false if no socket could be opened, for example for lack of file descriptors. */
        private boolean dial(InetAddress next, Candidates left) {
            try {
                Promise<Channel> usable = loop.newPromise();
                InetSocketAddress remote = new InetSocketAddress(next, endpoint.port());
                lateHandshakes.take(remote).ifPresentOrElse(usable::setSuccess, () -> open(remote, usable));
                usable.addListener(_ -> dialled(usable, next, left));
                return true;
            } catch (RuntimeException noSocket) {
                failure = noSocket;
                return false;
            }
        }

        private void open(InetSocketAddress remote, Promise<Channel> usable) {
            NioSocketChannel channel = new NioSocketChannel();
            channel.config().setTcpNoDelay(true).setConnectTimeoutMillis(connectMillisMax);
            var _ = loop.register(channel);
            TlsHandshake handshake = context == null
                    ? null
                    : new TlsHandshake(
                            channel,
                            Tls.engine(context, endpoint),
                            connectMillisMax,
                            why -> tls.explained(why, endpoint));
            channel.connect(remote).addListener(end -> {
                if (!end.isSuccess()) {
                    usable.setFailure(end.cause());
                } else if (handshake == null) {
                    usable.setSuccess(channel);
                } else {
                    handshake.await(
                            usable, connectMillisMax - handshake.ageMillis(), () -> lateHandshakes.keep(handshake));
                    handshake.begin();
                }
            });
        }

        /** Records a failure, but keeps an earlier TLS error, which is more informative than an unreachable address. */
        private void failed(Throwable why) {
            if (!(failure instanceof TlsException)) {
                failure = why;
            }
        }

        private void dialled(Future<Channel> dialled, InetAddress to, Candidates left) {
            if (!dialled.isSuccess()) {
                failed(dialled.cause());
                tryNext(left);
                return;
            }
            Channel channel = dialled.getNow();
            if (isConnected) {
                var _ = channel.close(); // An address of the other list was faster.
                return;
            }
            isConnected = true;
            if (!observers.isEmpty()) {
                observers.connected(endpoint);
                channel.closeFuture().addListener(closed -> observers.disconnected(endpoint));
            }
            addresses.connected(to);
            caller.connected(channel, hostHeader);
        }
    }

    /** Returns a short description of a connection failure, whose own message is often missing. */
    private static String reason(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ConnectTimeoutException) {
            return "connection timed out";
        }
        if (cause instanceof ConnectException) {
            return "connection refused";
        }
        if (cause instanceof UnknownHostException) {
            return "unknown host";
        }
        String message = cause == null ? null : cause.getMessage();
        return message == null ? String.valueOf(cause) : message;
    }
}
