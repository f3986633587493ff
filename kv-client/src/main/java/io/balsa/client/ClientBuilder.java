package io.balsa.client;

import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.NettyTransport;
import io.balsa.client.internal.net.PlaintextPolicy;
import io.balsa.client.internal.net.Tls;
import io.balsa.client.internal.net.TlsFiles;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.routing.Endpoints;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Collects what a {@link BalsaClient} needs; only endpoints have no default. Not thread-safe. */
public final class ClientBuilder {
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final int CONNECTIONS_PER_ENDPOINT_MAX = 64;
    private static final int IN_FLIGHT_MAX = 10_000;

    private List<String> endpoints = List.of();
    private TlsFiles tlsFiles = TlsFiles.NONE;
    private @Nullable String token;
    private @Nullable Path tokenFile;
    private Duration deadline = DEADLINE;
    private Consistency consistency = Consistency.LINEARIZABLE;
    private Duration connectTimeout = CONNECT_TIMEOUT;
    private int connectionsPerEndpointMax = CONNECTIONS_PER_ENDPOINT_MAX;
    private int inFlightMax = IN_FLIGHT_MAX;
    private boolean discovery = true;
    private boolean batching = true;
    private @Nullable Executor callbackExecutor;
    private final List<ClientObserver> observers = new ArrayList<>();
    private Duration watchSilenceMax = Watches.SILENCE_MAX;

    ClientBuilder() {}

    /**
     * The servers, each as {@code http://host:port}, or {@code https://host:port} for TLS; one is enough, all of them is better.
     *
     * <p>If all are {@code https}, the client sends nothing to a plain address: when a server redirects it to {@code http://}, the call
     * fails and says so. While the servers of a cluster change from plain HTTP to TLS one after the other, give both URLs of each; then the
     * client goes wherever the leader is.
     */
    public ClientBuilder endpoints(List<String> urls) {
        for (String url : Objects.requireNonNull(urls, "endpoints is null")) {
            Objects.requireNonNull(url, "endpoints has a null in it");
        }
        endpoints = List.copyOf(urls);
        return this;
    }

    public ClientBuilder endpoints(String... urls) {
        return endpoints(Arrays.asList(Objects.requireNonNull(urls, "endpoints is null")));
    }

    /**
     * The authorities (CA) whose servers are trusted at {@code https} endpoints; at first those that the JVM trusts. A server's certificate
     * must be for the host of its URL. The file is read again when it has changed, for connections that come after; while the new one cannot
     * be used, the old certificates stay.
     *
     * @param pem their certificates
     */
    public ClientBuilder trust(Path pem) {
        tlsFiles = new TlsFiles(Objects.requireNonNull(pem, "pem is null"), tlsFiles.certificate(), tlsFiles.key());
        return this;
    }

    /**
     * The client's own certificate, for servers that ask for one; none at first. It is shown within TLS alone. Both files are read again as
     * those of {@link #trust} are.
     *
     * @param pem the certificate, with those between it and its authority behind it, if there are any
     * @param key its private key, as PEM (PKCS#8, PKCS#1 or SEC1) without a password; it may be in the same file
     */
    public ClientBuilder certificate(Path pem, Path key) {
        tlsFiles = new TlsFiles(
                tlsFiles.authorities(),
                Objects.requireNonNull(pem, "pem is null"),
                Objects.requireNonNull(key, "key is null"));
        return this;
    }

    /**
     * By which the servers know this client ({@code balsa_…}); none at first. It goes with every request, and nobody else sees it: no
     * message and no log shows it. To an {@code http://} address it goes in plain text, and to none that was not given to this client if
     * another of its endpoints is {@code https}.
     *
     * <p>A token in a file can be replaced while the program runs: {@link #tokenFile}. The later one of both counts.
     */
    public ClientBuilder token(String secret) {
        token = Objects.requireNonNull(secret, "token is null");
        tokenFile = null;
        return this;
    }

    /**
     * The same from a file that holds the token and nothing else. It is read again when it has changed, so that the token can be replaced
     * without a restart: write the new one, and revoke the old one some seconds later. While the new one cannot be used, the old one stays.
     */
    public ClientBuilder tokenFile(Path file) {
        tokenFile = Objects.requireNonNull(file, "tokenFile is null");
        token = null;
        return this;
    }

    /** Of calls that bring none; 5 s at first. */
    public ClientBuilder deadline(Duration perCall) {
        deadline = CallOptions.checked("deadline", perCall);
        return this;
    }

    /** Of reads that bring none; linearizable at first. */
    public ClientBuilder consistency(Consistency ofReads) {
        consistency = Objects.requireNonNull(ofReads, "consistency is null");
        return this;
    }

    /** How long a server may take to accept a connection, with TLS if it is one, before another is asked; 1 s at first. */
    public ClientBuilder connectTimeout(Duration perConnection) {
        connectTimeout = CallOptions.checked("connectTimeout", perConnection);
        return this;
    }

    /** Connections to one server at most; calls beyond that wait for one. 64 at first. */
    public ClientBuilder connectionsPerEndpointMax(int connections) {
        connectionsPerEndpointMax = atLeastOne("connectionsPerEndpointMax", connections);
        return this;
    }

    /** Calls that have not ended, at most; further ones fail at once with {@code client_busy}. 10,000 at first. */
    public ClientBuilder inFlightMax(int calls) {
        inFlightMax = atLeastOne("inFlightMax", calls);
        return this;
    }

    /**
     * Sets whether the client also uses the addresses that the cluster's members advertise, as far as it can reach them. The default is
     * true. With false it connects only to the given endpoints, which forward its writes to the leader.
     */
    public ClientBuilder discovery(boolean enabled) {
        discovery = enabled;
        return this;
    }

    /**
     * Whether reads and writes of single keys that are started while a request is under way go together in the next
     * one; on at first. It changes no result, delays nothing, and is a multiple faster for many calls at a time.
     */
    public ClientBuilder batching(boolean on) {
        batching = on;
        return this;
    }

    /**
     * Who runs what is attached to the futures; at first four threads of the client's own, so that one that blocks by mistake
     * holds up no other call. {@code Runnable::run} has the event loop run it that brought the answer, which saves a change of
     * thread for each call and is a tenth faster for who starts the next call there: if anything attached blocks there, every call
     * of the client waits for it, and a call in its waiting form is an IllegalStateException. What fails without an answer, at its
     * deadline for instance, may be told on another thread. It is not shut down with the client.
     */
    public ClientBuilder callbackExecutor(Executor executor) {
        callbackExecutor = executor;
        return this;
    }

    /** Hears what the client does, beside those that were given before; nobody at first. For metrics and traces there are some. */
    public ClientBuilder observer(ClientObserver observer) {
        observers.add(Objects.requireNonNull(observer, "observer is null"));
        return this;
    }

    /** For tests. */
    ClientBuilder watchSilenceMax(Duration silence) {
        watchSilenceMax = silence;
        return this;
    }

    /** Throws IllegalArgumentException for a missing or malformed endpoint, and for files that cannot be used. */
    public BalsaClient build() {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one endpoint: http://host:port");
        }
        List<Endpoint> parsed = endpoints.stream().map(Endpoint::parse).toList();
        TokenSource credentials = credentials();
        Observers observing = observers.isEmpty() ? Observers.NONE : new Observers(observers);
        HttpTransport transport = new NettyTransport(
                "balsa-client",
                tls(new PlaintextPolicy(parsed, credentials != TokenSource.NONE)),
                connectTimeout,
                connectionsPerEndpointMax,
                InetAddress::getAllByName,
                callbackExecutor,
                observing);
        Endpoints known = new Endpoints(parsed, discovery);
        CallOptions defaults = new CallOptions(deadline, consistency, null, null, null, known::newestRevision);
        return new BalsaClient(
                new Calls(known, transport, credentials, defaults, inFlightMax, batching, watchSilenceMax, observing));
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
        Tls tls = new Tls(tlsFiles, plainText);
        // Else a redirect may need it, and until then it costs nothing.
        if (!tlsFiles.equals(TlsFiles.NONE) || plainText.given().stream().anyMatch(Endpoint::isTls)) {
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
            throw new IllegalArgumentException(name + " is at least 1; got " + number);
        }
        return number;
    }
}
