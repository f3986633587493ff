package io.balsa.port.etcd.server;

import io.balsa.base.platform.VertxInternals;
import io.balsa.kv.Credential;
import io.balsa.port.admission.ClientBudget;
import io.balsa.port.admission.PacedReads;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.admission.RefusalLog;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.tls.PeerCertificate;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client connection and its calls. Owned by its event loop. */
final class ClientConnection {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.etcd.server.ClientConnection");

    /** Flushes are deferred until the event loop has run its pending tasks, or until there are this many. */
    private static final int FLUSHES_MAX = 1_024;

    private static final String BEARER = "Bearer ";
    private static final int CACHED_TOKEN_CHARS_MAX = 256;

    final CallDispatcher dispatcher;
    final ClientBudget budget;
    /** The unsent response bytes of all calls on this connection. */
    long unsentBytes;

    private final Channel channel;
    /** Whether protected mode serves this client's address. */
    private final boolean isAdmitted;
    /** The position in the channel's pipeline between the HTTP codec and TLS. */
    private final ChannelHandlerContext belowHttp;

    private final PacedReads reads;
    private final HeaderLineLimit headerLines = new HeaderLineLimit(this);
    private final Set<ServerCall<?, ?>> calls = new HashSet<>();
    private @Nullable HttpVersion protocol;
    private long idleSinceMillis = CallDispatcher.nowMillis();
    private boolean rejected;
    private @Nullable String lastToken;
    private Credential lastCredential = Credential.ANONYMOUS;

    ClientConnection(CallDispatcher dispatcher, Channel channel, ClientBudget budget) {
        this.dispatcher = dispatcher;
        this.channel = channel;
        this.budget = budget;
        isAdmitted = dispatcher.environment.protectedMode().admits(channel.remoteAddress(), channel.localAddress());
        FlushConsolidationHandler flushes = new FlushConsolidationHandler(FLUSHES_MAX, true);
        belowHttp = channel.pipeline().addFirst(flushes).context(flushes);
        channel.pipeline().addAfter(belowHttp.name(), null, headerLines);
        // Many new connections or large uploads must not delay a small, urgent request such as a lease renewal. So read
        // from each socket only once per pass of the event loop, and from only some of the busy ones.
        reads = new PacedReads(dispatcher.reading);
        channel.pipeline().addAfter(belowHttp.name(), null, reads);
        channel.config()
                .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
                .maxMessagesPerRead(1);
    }

    void setProtocol(HttpVersion version) {
        protocol = version;
        if (version == HttpVersion.HTTP_2) {
            IgnoredAuthority.install(channel);
        } else {
            VertxInternals.addBeforeVertx(channel, new Http1Guard());
        }
    }

    /** Returns whether the next bytes may belong to the headers of an HTTP/1.1 request. */
    boolean awaitsHttp1Headers() {
        return protocol != HttpVersion.HTTP_2 && calls.stream().allMatch(ServerCall::hasRequestEnded);
    }

    RefusalLog refusals() {
        return dispatcher.environment.budgets().refusals();
    }

    /**
     * Marks a plaintext connection to a port that requires TLS. Its calls fail with that reason, and the next timeout
     * check closes it.
     */
    void rejectPlaintext() {
        rejected = true;
    }

    boolean isRejected() {
        return rejected;
    }

    /** Throws {@link RpcException} if protected mode rejects a call with these headers. */
    void checkProtectedMode(MultiMap headers) {
        String host = headers.get("host");
        ProtectedMode.Rejection rejection =
                dispatcher.environment.protectedMode().check(isAdmitted, host, headers::contains);
        if (rejection != null) {
            rejection.logTo(refusals());
            boolean isTransient = rejection == ProtectedMode.Rejection.NOT_READY;
            StatusCode code = isTransient ? StatusCode.UNAVAILABLE : StatusCode.PERMISSION_DENIED;
            throw new RpcException(code.error("balsa: " + rejection.message(host)));
        }
    }

    ByteBufAllocator allocator() {
        return channel.alloc();
    }

    @Nullable
    PeerCertificate certificate() {
        return PeerCertificate.of(channel);
    }

    /** Identifies the caller by a token, with or without "Bearer", or else by the client certificate. */
    Credential credential(@Nullable String token, boolean acceptsExpiredSession) {
        if (token == null || token.isEmpty()) {
            PeerCertificate certificate = certificate();
            String user = certificate == null ? null : certificate.user();
            return user == null ? Credential.ANONYMOUS : Credential.ofCertificate(user);
        }
        boolean hasScheme = token.regionMatches(true, 0, BEARER, 0, BEARER.length());
        String bare = token.substring(hasScheme ? BEARER.length() : 0).strip();
        Credential session = dispatcher.environment.server().sessionOf(bare, acceptsExpiredSession);
        if (session != null) {
            return session;
        }
        if (!token.equals(lastToken)) {
            lastCredential = Tokens.credential(bare);
            lastToken = token.length() <= CACHED_TOKEN_CHARS_MAX ? token : null;
        }
        return lastCredential;
    }

    void add(ServerCall<?, ?> call) {
        calls.add(call);
        headerLines.reset();
    }

    void remove(ServerCall<?, ?> call) {
        calls.remove(call);
        if (calls.isEmpty()) {
            idleSinceMillis = CallDispatcher.nowMillis();
        }
    }

    /** Runs {@code task} when everything that the HTTP codec has written so far is sent or discarded. */
    void afterPendingWrites(Runnable task) {
        var _ = belowHttp.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(done -> task.run());
    }

    void sweep(long nowMillis, boolean leaderless) {
        List.copyOf(calls).forEach(call -> call.sweep(nowMillis, leaderless));
        if (protocol == null && reads.isPaused()) {
            idleSinceMillis = nowMillis; // The first request may be waiting in the socket.
        }
        PortLimits config = dispatcher.environment.budgets().limits();
        long idleMillis = calls.isEmpty() ? nowMillis - idleSinceMillis : 0;
        // gRPC clients keep idle HTTP/2 connections on purpose; TCP keep-alive finds the dead ones.
        boolean expired = protocol == null
                ? idleMillis > config.headMillisMax()
                : protocol != HttpVersion.HTTP_2 && idleMillis > config.idleMillisMax();
        if (expired || (rejected && idleMillis > CallDispatcher.SWEEP_MILLIS)) {
            abort();
        }
    }

    boolean isReadPaused() {
        return reads.isPaused();
    }

    /** Whether the client has stopped reading from the socket, as opposed to from one stream. */
    boolean isCongested() {
        return !channel.isWritable();
    }

    void stop() {
        List.copyOf(calls).forEach(ServerCall::stop);
    }

    /** Closes the socket without waiting for unsent data. */
    void abort() {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    void failed(Throwable cause) {
        // The server detects an OutOfMemoryError by seeing it logged, and then exits.
        LOG.debug("connection failed", cause);
        abort();
    }

    void closed() {
        List.copyOf(calls).forEach(ServerCall::disconnected);
        budget.close();
    }
}
