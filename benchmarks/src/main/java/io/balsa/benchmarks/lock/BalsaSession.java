package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.load.Keys;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

final class BalsaSession implements Session {
    private static final Duration LONG_WAIT = Duration.ofHours(1);

    private final BalsaClient client;
    private final String firstUrl;
    private final Duration ttl;

    BalsaSession(List<String> servers, Duration ttl) {
        List<String> urls = servers.stream().map(server -> "http://" + server).toList();
        this.client = BalsaClient.builder().endpoints(urls).build();
        this.firstUrl = urls.get(0);
        this.ttl = ttl;
    }

    @Override
    public CompletableFuture<?> campaign(String election) {
        return client.lock(election).ttl(ttl).acquireAsync(LONG_WAIT);
    }

    /** Uses plain HTTP, because the Java client renews only in the background. */
    @Override
    public Callable<?> renewal() {
        URI uri = URI.create(firstUrl + "/v1/leases/" + client.lease(ttl).id() + "/keepalive?forward&timeout="
                + TIMEOUT_SECONDS + "s");
        return () -> {
            HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
            request.setRequestMethod("POST");
            request.setReadTimeout((int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
            try (InputStream response = request.getInputStream()) {
                return response.readAllBytes();
            }
        };
    }

    @Override
    public long deleteKeys() {
        return client.deletePrefix(Keys.PREFIX, CallOption.deadline(Duration.ofSeconds(TIMEOUT_SECONDS)));
    }

    @Override
    public void close() {
        client.close();
    }
}
