package io.balsa.client;

import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Callbacks;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HostResolver;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.NettyTransport;
import io.balsa.client.internal.net.PlaintextPolicy;
import io.balsa.client.internal.net.Tls;
import io.balsa.client.internal.net.TlsFiles;
import io.balsa.client.internal.net.TlsSource;
import io.balsa.client.internal.net.TlsStores;
import io.balsa.client.internal.net.TlsSupplier;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimerThread;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Configures and creates a {@link BalsaClient}. Only the endpoints are required. This class is not thread-safe. */
public final class ClientBuilder {
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final int CONNECTIONS_PER_ENDPOINT_MAX = 64;
    private static final int IN_FLIGHT_MAX = 10_000;

    private List<String> endpoints = List.of();
    private TlsFiles tlsFiles = TlsFiles.NONE;
    private TlsStores tlsStores = TlsStores.NONE;
    private @Nullable TlsSupplier tlsSupplier;
    private @Nullable String token;
    private @Nullable Path tokenFile;
    private Duration deadline = DEADLINE;
    private Consistency consistency = Consistency.LINEARIZABLE;
    private Duration connectTimeout = CONNECT_TIMEOUT;
    private int connectionsPerEndpointMax = CONNECTIONS_PER_ENDPOINT_MAX;
    private int inFlightMax = IN_FLIGHT_MAX;
    private boolean discovery = true;
    private boolean followReplacement = true;
    private boolean releaseLocksOnClose;
    private boolean batching = true;
    private boolean writeSessions = true;
    private @Nullable Executor callbackExecutor;
    private final List<ClientObserver> observers = new ArrayList<>();
    private @Nullable Scheduler callClock;
    private HostResolver.Resolver resolver = InetAddress::getAllByName;

    ClientBuilder() {}

    /**
     * Sets the server URLs. One is sufficient, but listing all servers lets the client start while one is down.
     *
     * <p>If all URLs use {@code https}, the client never uses plain HTTP, even when redirected. While a cluster
     * migrates to TLS, list both URLs of each server.
     *
     * @param urls the URLs, such as {@code http://host:port} or {@code https://host:port}
     * @return this builder
     */
    public ClientBuilder endpoints(List<String> urls) {
        for (String url : Objects.requireNonNull(urls, "endpoints is null")) {
            Objects.requireNonNull(url, "endpoints contains null");
        }
        endpoints = List.copyOf(urls);
        return this;
    }

    /**
     * Sets the server URLs.
     *
     * @param urls the URLs, such as {@code http://host:port} or {@code https://host:port}
     * @return this builder
     * @see #endpoints(List)
     */
    public ClientBuilder endpoints(String... urls) {
        return endpoints(Arrays.asList(Objects.requireNonNull(urls, "endpoints is null")));
    }

    /**
     * Sets the certificate authorities (CAs) used to verify servers. The default is the JVM's trust store. A server's
     * certificate must match the host in its URL. When the file changes, it is reloaded for new connections. If the new
     * contents are invalid, the previous certificates remain in use.
     *
     * @param pem a PEM file with the CA certificates
     * @return this builder
     */
    public ClientBuilder trust(Path pem) {
        tlsFiles = new TlsFiles(Objects.requireNonNull(pem, "pem is null"), tlsFiles.certificate(), tlsFiles.key());
        return this;
    }

    /**
     * Sets the client certificate for mutual TLS. By default the client has none. Both files are reloaded as described
     * for {@link #trust}.
     *
     * @param pem a PEM file with the certificate and any intermediate certificates
     * @param key a PEM file with the unencrypted private key (PKCS#8, PKCS#1 or SEC1); may be the same file
     * @return this builder
     */
    public ClientBuilder certificate(Path pem, Path key) {
        tlsFiles = new TlsFiles(
                tlsFiles.authorities(),
                Objects.requireNonNull(pem, "pem is null"),
                Objects.requireNonNull(key, "key is null"));
        return this;
    }

    /**
     * Sets the CAs used to verify servers, like {@link #trust}. Key stores cannot be combined with PEM files.
     *
     * @param store a loaded store with the CA certificates
     * @return this builder
     * @throws IllegalArgumentException if the store is empty or not loaded
     */
    public ClientBuilder trustStore(KeyStore store) {
        tlsStores = tlsStores.withTrustStore(Objects.requireNonNull(store, "store is null"));
        return this;
    }

    /**
     * Sets the client certificate, like {@link #certificate}. Key stores cannot be combined with PEM files.
     *
     * @param store a loaded store with a private key and its certificate chain
     * @param keyPassword the password of the private key
     * @return this builder
     * @throws IllegalArgumentException if the store has no private key, or the password is wrong
     */
    public ClientBuilder keyStore(KeyStore store, char[] keyPassword) {
        tlsStores = tlsStores.withKeyStore(
                Objects.requireNonNull(store, "store is null"),
                Objects.requireNonNull(keyPassword, "keyPassword is null"));
        return this;
    }

    /**
     * Sets the TLS context, as an alternative to PEM files and key stores. The client enables host name verification,
     * and TLS 1.2 and 1.3.
     *
     * @param context an initialized context
     * @return this builder
     */
    public ClientBuilder sslContext(SSLContext context) {
        Objects.requireNonNull(context, "context is null");
        return sslContext(() -> context);
    }

    /**
     * Sets a replaceable TLS context, for rotating certificates. New connections use a new context within a second. If
     * the supplier throws, the previous context remains in use.
     *
     * @param contexts returns the current context, which should be the same instance until the certificates change
     * @return this builder
     * @see #sslContext(SSLContext)
     */
    public ClientBuilder sslContext(Supplier<SSLContext> contexts) {
        tlsSupplier = new TlsSupplier(Objects.requireNonNull(contexts, "contexts is null"));
        return this;
    }

    /**
     * Sets the authentication token, and replaces any {@link #tokenFile} setting. The token never appears in messages
     * or logs. It is sent unencrypted to {@code http} endpoints. If any endpoint uses {@code https}, the token is not
     * sent to {@code http} addresses other than the configured ones.
     *
     * @param secret the token, which starts with {@code balsa_}
     * @return this builder
     */
    public ClientBuilder token(String secret) {
        token = Objects.requireNonNull(secret, "token is null");
        tokenFile = null;
        return this;
    }

    /**
     * Reads the authentication token from a file, and replaces any {@link #token} setting. The file is reloaded when it
     * changes. To rotate a token without a restart, write the new token to the file and revoke the old one a few
     * seconds later. If the file becomes unreadable or invalid, the previous token remains in use.
     *
     * @param file a file that contains only the token
     * @return this builder
     */
    public ClientBuilder tokenFile(Path file) {
        tokenFile = Objects.requireNonNull(file, "tokenFile is null");
        token = null;
        return this;
    }

    /**
     * Sets the timeout of each call, including all retries. The default is 5 seconds.
     *
     * @param perCall the maximum duration of a call
     * @return this builder
     * @throws IllegalArgumentException if the duration is not positive or exceeds 1 hour
     */
    public ClientBuilder deadline(Duration perCall) {
        deadline = CallOptions.checked("deadline", perCall);
        return this;
    }

    /**
     * Sets the consistency level of reads. The default is {@link Consistency#LINEARIZABLE}.
     *
     * @param ofReads the consistency level
     * @return this builder
     */
    public ClientBuilder consistency(Consistency ofReads) {
        consistency = Objects.requireNonNull(ofReads, "consistency is null");
        return this;
    }

    /**
     * Sets the timeout for opening a connection, including the TLS handshake. The default is 1 second. A slower
     * handshake continues for up to 4 seconds in all, and a later attempt uses its connection.
     *
     * @param perConnection the time after which the client tries another server
     * @return this builder
     * @throws IllegalArgumentException if the duration is not positive or exceeds 1 hour
     */
    public ClientBuilder connectTimeout(Duration perConnection) {
        connectTimeout = CallOptions.checked("connectTimeout", perConnection);
        return this;
    }

    /**
     * Sets the size of the connection pool for each server. Further calls wait for a free connection. The default is
     * 64. Lease renewals have a second pool with the same limit. As many again can stay open for slow requests
     * that are being retried.
     *
     * @param connections the maximum number of pooled connections
     * @return this builder
     * @throws IllegalArgumentException if the number is less than 1
     */
    public ClientBuilder connectionsPerEndpointMax(int connections) {
        connectionsPerEndpointMax = atLeastOne("connectionsPerEndpointMax", connections);
        return this;
    }

    /**
     * Limits the number of concurrent calls. Further asynchronous calls fail immediately with the code
     * {@code client_busy}. Blocking calls first wait for capacity until their deadline. The default is 10,000.
     * A result that waits for the {@link #callbackExecutor} still counts against further asynchronous calls.
     *
     * @param calls the maximum number of calls in flight
     * @return this builder
     * @throws IllegalArgumentException if the number is less than 1
     */
    public ClientBuilder inFlightMax(int calls) {
        inFlightMax = atLeastOne("inFlightMax", calls);
        return this;
    }

    /**
     * Sets whether the client also uses the reachable addresses that cluster members advertise. The default is true. If
     * false, the client connects only to the configured endpoints, which forward its writes to the leader.
     *
     * @param enabled whether to discover cluster members
     * @return this builder
     */
    public ClientBuilder discovery(boolean enabled) {
        discovery = enabled;
        return this;
    }

    /**
     * Sets whether the client continues in a cluster that has replaced its own at the endpoints, as after a restore.
     * The default is true. If false, calls fail with the code {@code cluster_replaced} until the original cluster
     * responds again, and each lease is lost at its next renewal.
     *
     * <p>The client follows a cluster that has a leader, once it has reached no other cluster for 3 seconds. Any
     * response of its own cluster cancels the switch, even from a server without a leader or a UUID. A client that has
     * never seen its own cluster with a leader switches without waiting, because its first contact may have been a
     * server that was left running after a recovery.
     *
     * @param enabled whether to follow a replacement
     * @return this builder
     */
    public ClientBuilder followReplacement(boolean enabled) {
        followReplacement = enabled;
        return this;
    }

    /**
     * Sets whether concurrent single-key calls are combined into batch requests. The default is true. Calls that start
     * while a request is in flight are sent together in the next request. This increases throughput and does not change
     * results.
     *
     * @param on whether to batch calls
     * @return this builder
     */
    public ClientBuilder batching(boolean on) {
        batching = on;
        return this;
    }

    /**
     * Sets whether writes to keys and transactions use write sessions, which make them exactly-once: the client retries
     * until the deadline, and the servers apply each write once. The default is true. Without sessions, a put or delete
     * fails with {@link UnknownOutcomeException} if its response is lost.
     *
     * @param enabled whether to use write sessions
     * @return this builder
     */
    public ClientBuilder writeSessions(boolean enabled) {
        writeSessions = enabled;
        return this;
    }

    /**
     * Sets the executor that runs callbacks attached to futures. The default is a pool of four threads. Blocking
     * calls, retries and lease renewals do not use it. Futures of locks, watches and caches have their own threads.
     *
     * <p>A dedicated thread calls the executor, so {@code execute} may block. With {@code Runnable::run}, callbacks run
     * on that thread, one at a time. A callback that blocks then delays only other futures.
     *
     * <p>A future completes on another thread if the executor rejects it, has not run it a second after the call's
     * deadline, or the client is closed.
     *
     * @param executor the executor, which the client does not shut down
     * @return this builder
     */
    public ClientBuilder callbackExecutor(Executor executor) {
        callbackExecutor = executor;
        return this;
    }

    /**
     * Adds an observer of the client's activity. The {@code balsa-telemetry} module provides observers for metrics and
     * tracing.
     *
     * @param observer the observer to add
     * @return this builder
     */
    public ClientBuilder observer(ClientObserver observer) {
        observers.add(Objects.requireNonNull(observer, "observer is null"));
        return this;
    }

    /**
     * Sets whether {@link BalsaClient#close} releases the locks and permits that are still held. The default is false:
     * they expire after their TTL, which gives their holders time to stop. If true, the next holder can start
     * immediately, so stop the work before closing the client, or protect it with the fencing token.
     *
     * @param enabled whether to release locks and permits on close
     * @return this builder
     */
    public ClientBuilder releaseLocksOnClose(boolean enabled) {
        releaseLocksOnClose = enabled;
        return this;
    }

    /** Sets the clock of calls, leases and watches, for tests. Connecting and closing use real time. */
    ClientBuilder callClock(Scheduler clock) {
        callClock = clock;
        return this;
    }

    /** Replaces the JVM's resolver of host names, for tests. */
    ClientBuilder resolver(HostResolver.Resolver names) {
        resolver = names;
        return this;
    }

    /**
     * Creates the client. Connections are opened on first use. All its threads get the calling thread's context class
     * loader.
     *
     * @return the client, which the caller must close
     * @throws IllegalArgumentException if there is no endpoint, or an endpoint, token, file or TLS setting is invalid
     */
    public BalsaClient build() {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("at least one endpoint is required, such as http://host:port");
        }
        // A comma in a password splits a list of URLs. Reject the last part first, so that no message quotes the
        // others.
        endpoints.stream().filter(url -> url.contains("@")).forEach(Endpoint::parse);
        List<Endpoint> parsed = endpoints.stream().map(Endpoint::parse).toList();
        TokenSource credentials = credentials();
        Observers observing = observers.isEmpty() ? Observers.NONE : new Observers(observers);
        HttpTransport transport = new NettyTransport(
                "balsa-client",
                tls(new PlaintextPolicy(parsed, credentials != TokenSource.NONE)),
                connectTimeout,
                connectionsPerEndpointMax,
                resolver,
                observing);
        TimerThread timer = new TimerThread();
        Scheduler clock = callClock == null ? timer : callClock;
        Endpoints known = new Endpoints(parsed, discovery, followReplacement, clock::nanoTime);
        CallOptions defaults =
                new CallOptions(deadline, consistency, null, null, null, known::newestRevision, writeSessions);
        Calls calls = new Calls(
                known,
                transport,
                credentials,
                defaults,
                inFlightMax,
                batching,
                new Exceptions(),
                observing,
                new Callbacks(callbackExecutor),
                timer,
                clock);
        ClientParts parts = new ClientParts(calls);
        parts.leases().releaseLocksOnClose(releaseLocksOnClose);
        return new BalsaClient(parts);
    }

    private TokenSource credentials() {
        try {
            return tokenFile != null
                    ? TokenSource.of(tokenFile)
                    : token != null ? TokenSource.of(token) : TokenSource.NONE;
        } catch (UncheckedIOException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        }
    }

    private Tls tls(PlaintextPolicy plainText) {
        List<TlsSource> given = new ArrayList<>();
        if (!tlsFiles.isEmpty()) {
            given.add(tlsFiles);
        }
        if (!tlsStores.isEmpty()) {
            given.add(tlsStores);
        }
        if (tlsSupplier != null) {
            given.add(tlsSupplier);
        }
        if (given.size() > 1) {
            throw new IllegalArgumentException(
                    "configure TLS with only one of PEM files, key stores and an SSLContext");
        }
        Tls tls = new Tls(given.isEmpty() ? TlsFiles.NONE : given.getFirst(), plainText);
        // Load the TLS context now if it will be needed. Otherwise, it is loaded on the first redirect to HTTPS.
        if (!given.isEmpty() || plainText.configured().stream().anyMatch(Endpoint::isTls)) {
            try {
                tls.read();
            } catch (UncheckedIOException unusable) {
                throw new IllegalArgumentException(unusable.getMessage(), unusable);
            }
        }
        return tls;
    }

    private static int atLeastOne(String name, int number) {
        if (number < 1) {
            throw new IllegalArgumentException(name + " must be at least 1; got " + number);
        }
        return number;
    }
}
