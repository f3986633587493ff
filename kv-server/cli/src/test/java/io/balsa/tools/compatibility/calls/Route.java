package io.balsa.tools.compatibility.calls;

import io.balsa.testkit.HttpProxy;
import io.balsa.tools.compatibility.calls.Row.Fault;
import io.balsa.tools.compatibility.calls.Row.Host;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The host name and the proxy between one client and its server. Both work until {@link #degrade}. Thread-safe. */
final class Route implements AutoCloseable {
    /** Longer than a client, like the JVM, reuses an address without a lookup. */
    private static final Duration ADDRESS_AGE = Duration.ofSeconds(31);

    private static final Duration SLOW_LOOKUP = Duration.ofMillis(800);

    /** The first of several concurrent calls is held back this long, so that the others form a batch. */
    private static final Duration FIRST_CALL_DELAY = Duration.ofMillis(300);

    private final Row row;
    private final int serverPort;
    private final int callers;
    private final InetAddress oldAddress = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
    private final InetAddress newAddress = InetAddress.getByAddress(new byte[] {127, 0, 0, 3});
    private final HttpProxy oldProxy;
    private final HttpProxy newProxy;
    private final AtomicInteger requests = new AtomicInteger();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile long connectedAtNanos;
    private volatile boolean isDegraded;
    private volatile boolean hasInjected;
    private volatile boolean hasLeakedToken;
    private volatile boolean hasFinalRejection;

    Route(Row row, int serverPort, int callers) throws IOException {
        this.row = row;
        this.serverPort = serverPort;
        this.callers = callers;
        synchronized (Route.class) { // No other trial may take the port at the second address.
            oldProxy = new HttpProxy(new InetSocketAddress(oldAddress, 0), this::acceptAtOldAddress);
            newProxy = new HttpProxy(new InetSocketAddress(newAddress, port()), () -> this::handle);
        }
    }

    private int port() {
        return URI.create(oldProxy.url()).getPort();
    }

    String url() {
        return row.host() == Host.IP_ADDRESS ? oldProxy.url() : "http://balsa.test:" + port();
    }

    /** Waits until the client's next connection needs a lookup, if it has a host name. */
    void awaitOutdatedAddress() throws InterruptedException {
        while (row.host() != Host.IP_ADDRESS && System.nanoTime() - connectedAtNanos < ADDRESS_AGE.toNanos()) {
            pause(Duration.ofMillis(200));
        }
    }

    void degrade() {
        isDegraded = true;
        if (row.host() != Host.IP_ADDRESS) {
            oldProxy.closeConnections();
        }
    }

    /** Returns whether the row's fault has met a request. */
    boolean hasInjected() {
        return hasInjected;
    }

    boolean hasLeakedToken() {
        return hasLeakedToken;
    }

    /** Returns whether the proxy has rejected a request, which the client is then right not to repeat. */
    boolean hasFinalRejection() {
        return hasFinalRejection;
    }

    private boolean hasMoved() {
        return isDegraded && (row.host() == Host.MOVED_QUICK_LOOKUP || row.host() == Host.MOVED_SLOW_LOOKUP);
    }

    /** Stands in for DNS. */
    InetAddress[] resolve() throws UnknownHostException {
        try {
            if (isDegraded && row.host() == Host.HANGING_LOOKUP) {
                closed.await();
            } else if (isDegraded && row.host() == Host.MOVED_SLOW_LOOKUP) {
                pause(SLOW_LOOKUP);
            }
        } catch (InterruptedException closing) {
            throw (UnknownHostException) new UnknownHostException().initCause(closing);
        }
        return new InetAddress[] {hasMoved() ? newAddress : oldAddress};
    }

    private HttpProxy.Handler acceptAtOldAddress() {
        connectedAtNanos = System.nanoTime();
        return hasMoved() ? this::handleAsOtherService : this::handle;
    }

    private void handleAsOtherService(HttpProxy.Request request, HttpProxy.Link client) throws IOException {
        if (!request.header("Authorization").isEmpty()) {
            hasLeakedToken = true;
        }
        client.reject(404);
    }

    private void handle(HttpProxy.Request request, HttpProxy.Link client) throws IOException, InterruptedException {
        int number = isDegraded && belongsToCall(request) ? requests.incrementAndGet() : 0;
        boolean isCrowd = callers > 1;
        if (isCrowd && number == 1) {
            pause(FIRST_CALL_DELAY);
        }
        if (number == (isCrowd ? 2 : 1)) {
            hasInjected = true;
            inject(request, client);
        } else {
            client.forward(serverPort, request);
        }
    }

    /** Returns false for the requests with which the client only examines its server. */
    private boolean belongsToCall(HttpProxy.Request request) {
        return switch (request.path()) {
            case "/v1/status" -> row.scenario().name().equals("status");
            case "/v1/limits", "/version" -> false;
            case "/v1/batch" -> request.body().length() > "{\"operations\":[]}".length();
            default -> !request.target().contains("?probe");
        };
    }

    private void inject(HttpProxy.Request request, HttpProxy.Link client) throws IOException, InterruptedException {
        switch (row.fault()) {
            case NONE -> client.forward(serverPort, request);
            case LOST_RESPONSE -> {
                client.send(serverPort, request).close();
                client.close();
            }
            case SLOW_RESPONSE -> {
                HttpProxy.Response response = client.send(serverPort, request);
                pause(Trial.DEADLINE.multipliedBy(6).dividedBy(10));
                client.relay(response, () -> {});
            }
            default -> {
                hasFinalRejection = isFinalRejection(request);
                String status = row.fault().name().replace("HTTP_", "");
                List<String> head = new ArrayList<>(List.of("HTTP/1.1 " + status + " Proxy", "Content-Length: 0"));
                if (row.fault() == Fault.HTTP_307) {
                    head.add("Location: " + url() + request.target());
                }
                client.relay(new HttpProxy.Response(head, InputStream.nullInputStream()), () -> {});
            }
        }
    }

    private boolean isFinalRejection(HttpProxy.Request request) {
        boolean isBatch = request.path().equals("/v1/batch");
        if (row.fault() == Fault.HTTP_413) {
            // Only the calls of a batch can be sent in smaller requests. Whether they form one depends on timing.
            return callers > 1 && !isBatch;
        }
        // An error page can have these statuses too. A release that repeats a write without an ID then applies it
        // twice,
        // and returns a false result; see "Error pages and denials" in the manual.
        boolean hasId = isBatch
                ? row.option() != Row.Option.NO_SESSIONS
                : request.target().contains("writeId=")
                        || !request.header("Idempotency-Key").isEmpty();
        return row.fault() != Fault.HTTP_502 && !request.method().equals("GET") && !hasId;
    }

    private static void pause(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }

    @Override
    public void close() {
        closed.countDown();
        newProxy.close();
        oldProxy.close();
    }
}
