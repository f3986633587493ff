package io.balsa.tools.compatibility.clients;

import io.balsa.testkit.ErrorPage;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.compatibility.Build;
import io.balsa.tools.compatibility.clients.Condition.Age;
import io.balsa.tools.compatibility.clients.Condition.Environment;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** One client's only endpoint. It is transparent until {@link #degrade}, and then imposes a condition. Thread-safe. */
final class Gateway implements AutoCloseable {
    /** The bytes that a slow link carries in 5% of the deadline. */
    private static final int SLICE_BYTES = ComparisonServers.LARGE_BYTES / 12;

    /** Requests that read or write keys. */
    final AtomicInteger keyRequests = new AtomicInteger();

    final AtomicInteger otherRequests = new AtomicInteger();

    private final Condition condition;
    private final int serverPort;
    private final HttpProxy proxy;
    private final AtomicInteger writesInTransit = new AtomicInteger();
    private final Set<String> failedRoutes = ConcurrentHashMap.newKeySet();
    private final CountDownLatch resumed = new CountDownLatch(1);
    private final Semaphore link = new Semaphore(1, true);
    private volatile Environment environment = Environment.HEALTHY;

    Gateway(Condition condition, int serverPort) throws IOException {
        this.condition = condition;
        this.serverPort = serverPort;
        this.proxy = new HttpProxy(this::handle);
    }

    String url() {
        return proxy.url();
    }

    void degrade() {
        keyRequests.set(0);
        otherRequests.set(0);
        environment = condition.environment();
    }

    /** Ends {@link Environment#PAUSED}. */
    void resume() {
        resumed.countDown();
    }

    /** Waits for the writes that the client has abandoned, which can still be applied. */
    void drain() throws IOException, InterruptedException {
        Build.await("the gateway is idle", () -> writesInTransit.get() == 0);
    }

    private static boolean isKeyRequest(HttpProxy.Request request) {
        return request.path().matches("/v1/(kv|txn|batch).*");
    }

    /** A client may test the batch format before it sends writes. */
    private static boolean isEmptyBatch(HttpProxy.Request request) {
        return request.path().equals("/v1/batch") && request.body().length() <= "{\"operations\":[]}".length();
    }

    private void handle(HttpProxy.Request request, HttpProxy.Link client) throws IOException, InterruptedException {
        // A probe belongs to the status check, which all calls share.
        boolean isAttempt = isKeyRequest(request) && !request.target().contains("?probe");
        (isAttempt ? keyRequests : otherRequests).incrementAndGet();
        int writes = request.method().equals("GET") ? 0 : 1;
        writesInTransit.addAndGet(writes);
        try {
            if (request.path().equals("/v1/status")) {
                handleStatus(request, client);
            } else {
                pass(request, client);
            }
        } finally {
            writesInTransit.addAndGet(-writes);
        }
    }

    private void handleStatus(HttpProxy.Request request, HttpProxy.Link client)
            throws IOException, InterruptedException {
        switch (environment) {
            case STATUS_403 -> client.reject(403);
            case STATUS_404 -> client.reject(404);
            case STATUS_503 -> client.reject(503);
            case STATUS_DISCONNECTS -> client.close();
            case STATUS_HANGS -> {}
            case STATUS_SLOW, STATUS_SLOW_WITHOUT_OFFER -> {
                delay(60);
                pass(request, client);
            }
            default -> pass(request, client);
        }
    }

    private void pass(HttpProxy.Request request, HttpProxy.Link client) throws IOException, InterruptedException {
        transmit(request.body().length(), client);
        try (HttpProxy.Response response = client.send(serverPort, request)) {
            transmit(Integer.parseInt("0" + response.header("Content-Length")), client);
            if (condition.age() == Age.SESSIONLESS || environment == Environment.STATUS_SLOW_WITHOUT_OFFER) {
                response.head().removeIf(line -> line.matches("(?i)Kv-Write-Since:.*"));
            }
            ErrorPage page = switch (environment) {
                case PAGE_FROM_BALSA -> ErrorPage.FROM_BALSA;
                case PAGE_MISSING -> ErrorPage.MISSING;
                case PAGE_REDIRECTS -> ErrorPage.REDIRECT;
                default -> null;
            };
            if (page != null
                    && isKeyRequest(request)
                    && !isEmptyBatch(request)
                    && failedRoutes.add(request.path().split("/", -1)[2])) {
                page.send(client, serverPort, request);
            } else {
                client.relay(response, () -> {});
            }
        }
    }

    /** Takes as long as a message needs in one direction. */
    private void transmit(int bytes, HttpProxy.Link client) throws IOException, InterruptedException {
        switch (environment) {
            case LATENCY_60 -> delay(30);
            case LATENCY_35 -> Thread.sleep(condition.percentOfDeadline(35).toMillis() / 2);
            case PAUSED -> resumed.await();
            case BANDWIDTH_60 -> {
                for (int i = 0; i < bytes / SLICE_BYTES; i++) {
                    if (!client.isOpen()) {
                        throw new IOException("the client has aborted the transfer");
                    }
                    link.acquire();
                    delay(5);
                    link.release();
                }
            }
            default -> {}
        }
    }

    private void delay(int percentOfDeadline) throws InterruptedException {
        Thread.sleep(condition.percentOfDeadline(percentOfDeadline).toMillis());
    }

    @Override
    public void close() {
        proxy.close();
    }
}
