package io.balsa.clientsim;

import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientInternals;
import io.balsa.process.Ports;
import io.balsa.testkit.ErrorPage;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Everything between the clients and the servers: addresses, a host name, proxies and their faults. Thread-safe. */
final class Network implements AutoCloseable {
    static final String UNANSWERED = "unanswered";

    static final String HOST = "balsa.test";
    private static final long DNS_CACHE_MILLIS = 30_000;
    private static final long SLOW_MILLIS = 2_000;
    private static final Pattern KEY_CALL = Pattern.compile("/v1/(kv|txn|batch).*");

    /** How the clients reach the servers. Only with {@code DIRECT} can they use the advertised addresses. */
    enum Route {
        DIRECT,
        /** Picks a server for each connection. */
        BALANCER,
        /** Picks a server for each request, forwards only {@code /v1/}, and demands a token. */
        GATEWAY,
        /** A host name with an address for each server. */
        NAME
    }

    /** What can happen to a request. */
    enum Fault {
        NONE,
        LOST_REQUEST,
        LOST_RESPONSE,
        LATE_REQUEST,
        LATE_RESPONSE,
        REPEATED_REQUEST,
        /** A copy of an earlier key call arrives before the request. */
        LATE_COPY
    }

    /** What a gateway can do to every status query. */
    enum StatusFault {
        HIDDEN,
        UNAVAILABLE,
        LOST,
        LATE
    }

    /** Is told of each response that is passed to a client. */
    interface Tap {
        void responded(HttpProxy.Request request, LocalNode server);
    }

    final Route route;
    final AtomicInteger requests = new AtomicInteger();
    final Set<LocalNode> hung = ConcurrentHashMap.newKeySet();
    /** The tokens of the clients whose requests and streams are withheld. */
    final Set<String> paused = ConcurrentHashMap.newKeySet();
    /** Hits a third of the requests. */
    volatile Fault fault = Fault.NONE;

    /** Whether the clients use write sessions, so that any key write or transaction may be repeated. */
    volatile boolean hasSessions;

    /** Replaces a third of the responses to POST requests, after the server has handled them. */
    volatile @Nullable ErrorPage errorPage;

    /** Delays the response to each successful POST, because a real disk does not follow the simulated clock. */
    volatile long flushMillis;

    /** Whether requests for a lock whose name contains {@link #UNANSWERED} lose their responses. */
    volatile boolean losesLockResponses;

    volatile @Nullable StatusFault statusFault;
    volatile long latencyMillis;

    /** A server whose responses arrive {@link #SLOW_MILLIS} late. */
    volatile @Nullable LocalNode slow;

    volatile Tap tap = (request, server) -> {};

    private final SimulatedTime time;
    private final Random random;
    private final List<HttpProxy> proxies = new ArrayList<>();
    private final Set<HttpProxy.Link> withheld = ConcurrentHashMap.newKeySet();
    private final Set<HttpProxy.Link> hungProbes = ConcurrentHashMap.newKeySet();
    private final AtomicReference<HttpProxy.Request> copied = new AtomicReference<>();
    private final int namePort = Ports.free();
    private volatile List<LocalNode> servers;

    /** The name points to one of two sets of addresses. The other set leads to these servers. */
    private volatile List<LocalNode> atFormerAddresses = List.of();

    private volatile int addressSet;
    private volatile long cachedUntilMillis;

    Network(Route route, Clusters clusters, SimulatedTime time, Random random) throws IOException {
        this.route = route;
        this.time = time;
        this.random = random;
        this.servers = clusters.home;
        switch (route) {
            case DIRECT -> {
                for (int i : List.of(0, 1, 2)) {
                    listen(1, clusters.advertised.get(i), () -> to(servers, i));
                }
            }
            case BALANCER -> listen(1, 0, () -> to(servers, random.nextInt(1_000)));
            case GATEWAY -> listen(1, 0, () -> this::gateway);
            case NAME -> {
                for (int i : List.of(0, 1, 2, 3, 4, 5)) {
                    listen(2 + i, namePort, () -> to(i / 3 == addressSet ? servers : atFormerAddresses, i));
                }
            }
        }
    }

    private void listen(int host, int port, Supplier<HttpProxy.Handler> handlers) throws IOException {
        proxies.add(new HttpProxy(new InetSocketAddress(loopback(host), port), handlers));
    }

    private static InetAddress loopback(int host) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host});
    }

    /** Returns a builder for a client, whose requests can be recognized by the token. */
    ClientBuilder client(int number) {
        List<String> urls = route == Route.NAME
                ? List.of("http://" + HOST + ":" + namePort)
                : proxies.stream().map(HttpProxy::url).toList();
        return ClientInternals.withResolver(time.clock.client(), this::resolve)
                .endpoints(urls)
                .writeSessions(hasSessions)
                .connectTimeout(Duration.ofSeconds(1))
                .token(token(number));
    }

    static String token(int client) {
        return "balsa_" + String.valueOf(client).repeat(43);
    }

    /** Resolves the name like the JVM, which caches each spelling. */
    private InetAddress[] resolve(String spelling) throws UnknownHostException {
        boolean isStale = spelling.equals(HOST) && hasStaleName();
        int first = 2 + 3 * (isStale ? 1 - addressSet : addressSet);
        return new InetAddress[] {loopback(first), loopback(first + 1), loopback(first + 2)};
    }

    boolean hasStaleName() {
        return time.millis() < cachedUntilMillis;
    }

    /** Puts these servers behind the endpoints, and breaks all connections. */
    void leadTo(List<LocalNode> next) {
        servers = next;
        proxies.forEach(HttpProxy::closeConnections);
    }

    /** Moves the servers and their name to other addresses, and gives the old ones to {@code heir}. */
    synchronized void move(LocalNode heir) {
        cachedUntilMillis = time.millis() + DNS_CACHE_MILLIS;
        addressSet = 1 - addressSet;
        atFormerAddresses = List.of(heir);
        leadTo(servers);
    }

    private void gateway(HttpProxy.Request request, HttpProxy.Link client) throws IOException, InterruptedException {
        if (!request.target().startsWith("/v1/")) {
            client.reject(404);
        } else if (request.header("Authorization").isEmpty()) {
            client.reject(401);
        } else {
            to(servers, random.nextInt(1_000)).handle(request, client);
        }
    }

    private HttpProxy.Handler to(List<LocalNode> among, int index) {
        return (request, client) -> {
            requests.incrementAndGet();
            try {
                if (among.isEmpty()) {
                    throw new IOException("no server");
                }
                LocalNode server = among.get(index % among.size());
                StatusFault drawn = request.path().equals("/v1/status") ? statusFault : null;
                if (drawn == null) {
                    pass(request, client, server);
                } else {
                    hinderStatus(drawn, request, client, server);
                }
            } catch (IOException failed) {
                if (route != Route.GATEWAY || isStream(request)) {
                    throw failed;
                }
                client.reject(502);
            }
        };
    }

    private void hinderStatus(StatusFault drawn, HttpProxy.Request request, HttpProxy.Link client, LocalNode server)
            throws IOException, InterruptedException {
        switch (drawn) {
            case HIDDEN -> client.reject(404);
            case UNAVAILABLE -> client.reject(503);
            case LOST -> throw new IOException("lost");
            case LATE -> {
                withhold(request, client, server, 3_000);
                pass(request, client, server);
            }
        }
    }

    private void pass(HttpProxy.Request request, HttpProxy.Link client, LocalNode server)
            throws IOException, InterruptedException {
        Fault drawn = random.nextInt(3) == 0 ? fault : Fault.NONE;
        if (drawn == Fault.LOST_REQUEST) {
            throw new IOException("lost");
        }
        withhold(request, client, server, drawn == Fault.LATE_REQUEST ? random.nextInt(6_000) : latencyMillis);
        boolean isProtected = hasSessions && KEY_CALL.matcher(request.path()).matches();
        if (drawn == Fault.REPEATED_REQUEST && (isProtected || !request.method().equals("POST"))) {
            client.send(server.httpPort, request).close();
        }
        HttpProxy.Request earlier = drawn == Fault.LATE_COPY && isProtected ? copied.getAndSet(request) : null;
        if (earlier != null) {
            client.send(server.httpPort, earlier).close();
        }
        try (HttpProxy.Response response = client.send(server.httpPort, request)) {
            boolean isUnanswered =
                    losesLockResponses && request.target().contains(UNANSWERED) && response.status() / 100 == 2;
            if (drawn == Fault.LOST_RESPONSE || isUnanswered) {
                throw new IOException("lost");
            }
            if (request.method().equals("POST")) {
                ErrorPage page = errorPage;
                if (page != null && random.nextInt(3) == 0) {
                    page.send(client, server.httpPort, request);
                    return;
                }
                withhold(request, client, server, response.status() / 100 == 2 ? flushMillis : 0);
            }
            withhold(request, client, server, drawn == Fault.LATE_RESPONSE ? random.nextInt(6_000) : 0);
            withhold(request, client, server, server.equals(slow) ? SLOW_MILLIS : 0);
            if (client.isOpen()) {
                tap.responded(request, server);
            }
            client.relay(response, () -> withhold(request, client, server, 0));
        }
    }

    /** Waits for the given time, and then for as long as the server hangs or the client is paused. */
    private void withhold(HttpProxy.Request request, HttpProxy.Link client, LocalNode server, long millis)
            throws InterruptedException {
        String token = request.header("Authorization").replace("Bearer ", "");
        for (long pause = millis; pause > 0 || hung.contains(server) || paused.contains(token); pause = 0) {
            if (!isStream(request) && !paused.contains(token)) {
                withheld.add(client);
            }
            if (pause == 0 && request.path().equals("/v1/limits")) {
                hungProbes.add(client);
            }
            time.pause(pause > 0 ? pause : 200);
        }
        withheld.remove(client);
        hungProbes.remove(client);
    }

    static boolean isStream(HttpProxy.Request request) {
        return request.target().startsWith("/v1/watch") || request.target().contains("place=");
    }

    /** Returns the number of requests that cannot get a response unless time passes. */
    long withheld() {
        return withheld.stream().filter(HttpProxy.Link::isOpen).count();
    }

    /** Returns whether a client is probing the address of a server that hangs. Only real time ends that wait. */
    boolean hasHungProbe() {
        return hungProbes.stream().anyMatch(HttpProxy.Link::isOpen);
    }

    int connections() {
        return proxies.stream().mapToInt(HttpProxy::connections).sum();
    }

    @Override
    public void close() {
        proxies.forEach(HttpProxy::close);
    }
}
