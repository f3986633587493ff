package io.balsa.client.internal.call;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.ExpectedCluster;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.NettyTransport;
import io.balsa.client.internal.net.PlaintextPolicy;
import io.balsa.client.internal.net.Tls;
import io.balsa.client.internal.net.TlsFiles;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.support.FutureWaits;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Sends requests to individual servers, without retries, redirects or failover, for diagnostic tools. Thread-safe. */
public final class SingleServerCalls implements AutoCloseable {
    private static final int CONNECTIONS_PER_SERVER_MAX = 4;

    private final HttpTransport transport;
    private final Map<String, String> headers = new HashMap<>();
    private final Duration timeout;

    /**
     * Creates the transport. Its first request to an {@code https} URL loads the TLS files.
     *
     * @param configured the endpoints that the user gave, from which {@link PlaintextPolicy} is derived
     */
    public SingleServerCalls(List<String> configured, TlsFiles files, @Nullable String token, Duration timeout) {
        PlaintextPolicy policy =
                new PlaintextPolicy(configured.stream().map(Endpoint::parse).toList(), token != null);
        this.timeout = timeout;
        // Make the connect timeout longer than the request timeout. The request timeout then always expires first, so
        // all timeouts produce the same error.
        this.transport = new NettyTransport(
                "balsa-query",
                new Tls(files, policy),
                timeout.plusSeconds(1),
                CONNECTIONS_PER_SERVER_MAX,
                InetAddress::getAllByName,
                Observers.NONE);
        // Without retries, a reused connection that the server has just closed would look like a failed server.
        headers.put("Connection", "close");
        if (token != null) {
            headers.put("Authorization", "Bearer " + token);
        }
    }

    /** Sends a GET request and waits for its response. Throws IllegalArgumentException if the URL is malformed. */
    public HttpTransport.Reply get(String url, String target)
            throws TransportException, TimeoutException, InterruptedException {
        return get(url, target, null);
    }

    /** Returns the cluster that responds at the URL. Consecutive calls use a host name's addresses in turn. */
    public Optional<String> clusterAt(String url) throws InterruptedException {
        CompletableFuture<String> seen = new CompletableFuture<>();
        try {
            get(url, "/v1/limits", new ExpectedCluster() {
                @Override
                public String uuid() {
                    return "";
                }

                @Override
                public String check(Endpoint server, String actualUuid, boolean hasLeader) {
                    seen.complete(actualUuid);
                    return "rejected, so that the next request uses another address";
                }
            });
        } catch (TransportException | TimeoutException expected) {
            // Only the header matters.
        }
        return Optional.of(seen.getNow(ExpectedCluster.NONE)).filter(uuid -> !uuid.equals(ExpectedCluster.NONE));
    }

    private HttpTransport.Reply get(String url, String target, @Nullable ExpectedCluster cluster)
            throws TransportException, TimeoutException, InterruptedException {
        HttpTransport.Exchange exchange = transport.open(
                Endpoint.parse(url),
                new HttpTransport.Request("GET", target, headers, HttpTransport.Request.NO_BODY).expecting(cluster));
        exchange.start();
        try {
            return FutureWaits.get(exchange.reply(), timeout.toNanos());
        } catch (ExecutionException failed) {
            throw TransportException.of(failed.getCause());
        } finally {
            exchange.abort();
        }
    }

    @Override
    public void close() {
        transport.close();
    }
}
