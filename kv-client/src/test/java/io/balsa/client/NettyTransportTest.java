package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HostResolver;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.HttpTransport.Exchange;
import io.balsa.client.internal.net.HttpTransport.Reply;
import io.balsa.client.internal.net.HttpTransport.Request;
import io.balsa.client.internal.net.HttpTransport.Transfer;
import io.balsa.client.internal.net.NettyTransport;
import io.balsa.client.internal.net.PlaintextPolicy;
import io.balsa.client.internal.net.Tls;
import io.balsa.client.internal.net.TlsFiles;
import io.balsa.client.internal.net.TransportException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

/** What the layers above rely on: who was perhaps seen by the server, and that a place is always given back. */
@Timeout(60)
final class NettyTransportTest {
    private static final int TRIES = 200;
    private static final Tls PLAIN = new Tls(TlsFiles.NONE, new PlaintextPolicy(List.of(), false));

    private static HttpTransport transport(int connections) {
        return new NettyTransport(
                "test", PLAIN, Duration.ofSeconds(1), connections, InetAddress::getAllByName, Observers.NONE);
    }

    private static Request put(String target, String body) {
        return put(target, () -> body.getBytes(StandardCharsets.UTF_8));
    }

    private static Request put(String target, Supplier<byte[]> body) {
        return new Request("PUT", target, Map.of(), body);
    }

    @Test
    void requestAndResponseAreTransmittedUnchanged() throws Exception {
        try (FakeServer server =
                        new FakeServer(request -> Response.json(201, "{}").with("Location", "there"));
                HttpTransport transport = transport(1)) {
            Exchange exchange = transport.open(
                    Endpoint.parse(server.url()),
                    new Request("PUT", "/v1/kv/a%2Fb%20?x=%C3%A4", Map.of("If-Match", "\"7\""), "v"::getBytes));
            exchange.start();
            Reply reply = exchange.reply().get();
            assertThat(reply.status()).isEqualTo(201);
            assertThat(reply.location()).isEqualTo("there");
            assertThat(reply.retryAfter()).isEmpty();
            assertThat(reply.body()).asString().isEqualTo("{}");
            assertThat(server.requests()).singleElement().satisfies(seen -> {
                assertThat(seen.target()).isEqualTo("/v1/kv/a%2Fb%20?x=%C3%A4");
                assertThat(seen.header("If-Match")).isEqualTo("\"7\"");
                assertThat(seen.header("Content-Length")).isEqualTo("1");
                assertThat(seen.body()).isEqualTo("v");
            });
        }
    }

    @Test
    void emptyValueIsSentWithContentLengthZero() throws Exception {
        try (FakeServer server = new FakeServer(request -> Response.json(200, "{}"));
                HttpTransport transport = transport(1)) {
            Exchange exchange = transport.open(Endpoint.parse(server.url()), put("/empty", ""));
            exchange.start();
            exchange.reply().get();
            assertThat(server.requests().get(0).header("Content-Length")).isEqualTo("0");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestThatIsAbortedBeforeItsStartIsNotRetained(boolean onlyIfUnsent) throws Exception {
        try (HttpTransport transport = transport(1)) {
            Exchange exchange = transport.open(Endpoint.parse(FakeServer.refusedUrl()), put("/late", "x"));
            if (onlyIfUnsent) {
                assertThat(exchange.abortUnsent("another server leads")).isTrue();
            } else {
                exchange.abort();
            }
            exchange.start();
            assertThat(exchange.reply()).isCompletedExceptionally();
            assertThat(transport.inFlight()).isZero();
        }
    }

    /** Again and again, at whatever moment between the start and the answer it comes. */
    @Test
    void abortedRequestReportsWhetherItWasSentAndDoesNotBlockTheNextRequest() throws Exception {
        try (FakeServer server = new FakeServer(request -> Response.json(200, "{}"))) {
            Endpoint endpoint = Endpoint.parse(server.url());
            int neverSent = 0;
            for (int i = 0; i < TRIES; i++) {
                try (HttpTransport transport = transport(1)) {
                    if (i % 2 == 1) {
                        Exchange first = transport.open(endpoint, put("/warm", "x"));
                        first.start();
                        first.reply().get();
                    }
                    Exchange exchange = transport.open(endpoint, put("/given-up/" + i, "x"));
                    exchange.start();
                    exchange.abort();
                    boolean sent = exchange.maybeSent();
                    assertThat(exchange.reply()).isDone();
                    if (exchange.reply().isCompletedExceptionally()) {
                        assertThatThrownBy(() -> exchange.reply().get()).hasMessageContaining("request aborted");
                    } else {
                        assertThat(sent).as("it was answered before").isTrue();
                    }
                    Exchange next = transport.open(endpoint, put("/next", "x"));
                    next.start();
                    assertThat(next.reply().get(5, TimeUnit.SECONDS).status()).isEqualTo(200);
                    String target = "/given-up/" + i;
                    if (!sent) {
                        neverSent++;
                        assertThat(server.requests())
                                .noneMatch(seen -> seen.target().equals(target));
                    }
                }
            }
            assertThat(neverSent).isPositive();
        }
    }

    /** It may be on its way to the server at that very moment: then it goes on. */
    @Test
    void abortUnsentReturnsTrueOnlyIfTheRequestIsNeverSent() throws Exception {
        try (FakeServer server = new FakeServer(request -> Response.json(200, "{}"))) {
            Endpoint endpoint = Endpoint.parse(server.url());
            int givenUp = 0;
            for (int i = 0; i < TRIES; i++) {
                try (HttpTransport transport = transport(1)) {
                    Exchange first = transport.open(endpoint, put("/warm", "x"));
                    first.start();
                    first.reply().get();
                    String target = "/either/" + i;
                    Exchange exchange = transport.open(endpoint, put(target, "x"));
                    exchange.start();
                    spin(i * 1_000L);
                    if (exchange.abortUnsent("in time")) {
                        givenUp++;
                        assertThatThrownBy(() -> exchange.reply().get()).hasMessageContaining("in time");
                        assertThat(exchange.maybeSent()).isFalse();
                        Exchange next = transport.open(endpoint, put("/next", "x"));
                        next.start();
                        next.reply().get(5, TimeUnit.SECONDS);
                        assertThat(server.requests())
                                .noneMatch(seen -> seen.target().equals(target));
                    } else {
                        assertThat(exchange.reply().get(5, TimeUnit.SECONDS).status())
                                .isEqualTo(200);
                    }
                }
            }
            assertThat(givenUp).isBetween(1, TRIES - 1);
        }
    }

    private static void spin(long nanos) {
        long end = System.nanoTime() + nanos;
        while (System.nanoTime() - end < 0) {
            Thread.onSpinWait();
        }
    }

    @Test
    void queuedExchangeIsAbortedWithoutBeingSent() throws Exception {
        CountDownLatch answer = new CountDownLatch(1);
        try (FakeServer server = new FakeServer(request -> {
                    answer.await();
                    return Response.json(200, "{}");
                });
                HttpTransport transport = transport(1)) {
            Endpoint endpoint = Endpoint.parse(server.url());
            Exchange first = transport.open(endpoint, put("/first", "x"));
            Exchange second = transport.open(endpoint, put("/second", "x"));
            Exchange third = transport.open(endpoint, put("/third", "x"));
            List.of(first, second, third).forEach(Exchange::start);
            second.abort();
            assertThat(second.maybeSent()).isFalse();
            answer.countDown();
            assertThat(first.reply().get().status()).isEqualTo(200);
            assertThat(third.reply().get().status()).isEqualTo(200);
            assertThat(server.requests()).extracting(FakeServer.Request::target).containsExactly("/first", "/third");
        }
    }

    @Test
    void requestFailsWithoutBeingSentIfItsBodySupplierThrows() throws Exception {
        try (FakeServer server = new FakeServer(request -> Response.json(200, "{}"));
                HttpTransport transport = transport(1)) {
            Endpoint endpoint = Endpoint.parse(server.url());
            Exchange exchange = transport.open(endpoint, put("/broken", () -> {
                throw new IllegalStateException("no body");
            }));
            exchange.start();
            assertThatThrownBy(() -> exchange.reply().get()).hasMessageContaining("no body");
            assertThat(exchange.maybeSent()).isFalse();
            Exchange next = transport.open(endpoint, put("/next", "x"));
            next.start();
            assertThat(next.reply().get(5, TimeUnit.SECONDS).status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[::1]", "[::1%25lo]"})
    void connectsToAnIpv6Address(String host) throws Exception {
        assumeTrue(!host.contains("%") || NetworkInterface.getByName("lo") != null, "no interface is named lo");
        try (ServerSocket listener = listen(InetAddress.getAllByName("::1")[0]);
                HttpTransport transport = transport(1)) {
            Thread server = new Thread(() -> answerOne(listener), "ipv6-server");
            server.start();
            Exchange exchange =
                    transport.open(Endpoint.parse("http://" + host + ":" + listener.getLocalPort()), put("/six", "x"));
            exchange.start();
            assertThat(exchange.reply().get(5, TimeUnit.SECONDS).status()).isEqualTo(204);
            server.join();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.3")
    void everyResolvedAddressOfAHostIsTried() throws Exception {
        InetAddress[] addresses = {InetAddress.getAllByName("127.0.0.3")[0], InetAddress.getAllByName("127.0.0.1")[0]};
        try (FakeServer server = new FakeServer(request -> Response.json(200, "{}"));
                HttpTransport transport = transport(host -> addresses)) {
            assertThat(answer(transport, "http://two-addresses:" + server.port()))
                    .isEqualTo(200);
            assertThat(server.requests().get(0).header("Host")).isEqualTo("two-addresses:" + server.port());
        }
    }

    /** As with the JVM's own memory of names, which keeps an address for 30 s whether it serves or not. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.3")
    void hostIsResolvedAgainWhenItsOldAddressFails() throws Exception {
        AtomicReference<InetAddress[]> now = new AtomicReference<>(InetAddress.getAllByName("127.0.0.1"));
        Map<String, InetAddress[]> remembered = new ConcurrentHashMap<>();
        HostResolver.Resolver remembering = name -> {
            assertThat(name).isEqualToIgnoringCase("moves");
            return remembered.computeIfAbsent(name, asked -> Objects.requireNonNull(now.get()));
        };
        try (HttpTransport transport = transport(remembering)) {
            String url;
            // Else the next request may still go to the old connection, and end with it.
            Response last = Response.json(200, "{}").with("Connection", "close");
            try (FakeServer old = new FakeServer(request -> last)) {
                url = "http://moves:" + old.port();
                assertThat(answer(transport, url)).isEqualTo(200);
            }
            now.set(InetAddress.getAllByName("127.0.0.3"));
            int port = Endpoint.parse(url).port();
            try (FakeServer moved =
                    new FakeServer(request -> Response.json(201, "{}"), new InetSocketAddress("127.0.0.3", port))) {
                assertThat(answer(transport, url)).isEqualTo(201);
                assertThat(moved.requests()).hasSize(1);
            }
        }
    }

    @Test
    void repeatedLookupsVaryLetterCaseToBypassTheDnsCache() {
        for (String host : List.of("moves", "DB-1.Example", "x")) {
            for (long choice = 0; choice < 100; choice++) {
                String anew = HostResolver.withVariedCase(host, choice);
                assertThat(anew).isEqualToIgnoringCase(host).isNotEqualTo(host);
            }
        }
        assertThat(LongStream.range(0, 31).mapToObj(choice -> HostResolver.withVariedCase("moves", choice)))
                .as("none comes again within 30 s")
                .doesNotHaveDuplicates();
        assertThat(HostResolver.withVariedCase("10-1", 5)).isEqualTo("10-1");
    }

    @Test
    void hangingDnsLookupDoesNotBlockOtherHosts() throws Exception {
        CountDownLatch resolved = new CountDownLatch(1);
        HostResolver.Resolver resolver = name -> {
            if (name.equalsIgnoreCase("stuck")) {
                awaitQuietly(resolved);
            }
            return InetAddress.getAllByName("127.0.0.1");
        };
        try (FakeServer server = new FakeServer(request -> Response.json(200, "{}"));
                HttpTransport transport =
                        new NettyTransport("test", PLAIN, Duration.ofSeconds(10), 20, resolver, Observers.NONE)) {
            for (int i = 0; i < 20; i++) {
                transport
                        .open(Endpoint.parse("http://stuck:" + server.port()), put("/stuck", "x"))
                        .start();
            }
            assertThat(answer(transport, "http://other:" + server.port())).isEqualTo(200);
            resolved.countDown();
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private static HttpTransport transport(HostResolver.Resolver resolver) {
        return new NettyTransport("test", PLAIN, Duration.ofSeconds(10), 1, resolver, Observers.NONE);
    }

    private static int answer(HttpTransport transport, String url) throws Exception {
        Exchange exchange = transport.open(Endpoint.parse(url), put("/named", "x"));
        exchange.start();
        return exchange.reply().get(20, TimeUnit.SECONDS).status();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[::ffff:127.0.0.1]", "[::ffff:7f00:1]"})
    void connectsToAnIpv4MappedIpv6Address(String host) throws Exception {
        assumeTrue(!host.contains("%") || NetworkInterface.getByName("lo") != null, "no interface is named lo");
        try (FakeServer server = new FakeServer(request -> Response.json(200, "{}"));
                HttpTransport transport = transport(1)) {
            assertThat(answer(transport, "http://" + host + ":" + server.port()))
                    .isEqualTo(200);
        }
    }

    /** It would be taken for the answer to the next request. */
    @Test
    void unsolicitedResponseClosesTheConnection() throws Exception {
        byte[] twice =
                "HTTP/1.1 204 X\r\n\r\nHTTP/1.1 500 X\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        try (ServerSocket listener = FakeServer.blackHole();
                HttpTransport transport = transport(1)) {
            for (int i = 0; i < 3; i++) {
                Exchange exchange = transport.open(Endpoint.parse(FakeServer.url(listener)), put("/twice", "x"));
                exchange.start();
                try (Socket connection = listener.accept()) {
                    assertThat(connection.getInputStream().read(new byte[1_024]))
                            .isPositive();
                    connection.getOutputStream().write(twice);
                    assertThat(exchange.reply().get(20, TimeUnit.SECONDS).status())
                            .isEqualTo(204);
                    assertThat(connection.getInputStream().read()).isEqualTo(-1);
                }
            }
        }
    }

    /** An attempt that advances is not retried, because the copy would compete with it for a slow link. */
    @Test
    void responseAdvancesOnlyWhileItsBytesKeepArriving() throws Exception {
        try (ServerSocket listener = FakeServer.blackHole();
                HttpTransport transport = transport(1)) {
            Exchange exchange = transport.open(Endpoint.parse(FakeServer.url(listener)), put("/slow", "x"));
            exchange.start();
            try (Socket connection = listener.accept()) {
                assertThat(connection.getInputStream().read(new byte[1_024])).isPositive();
                OutputStream response = connection.getOutputStream();
                response.write("HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                while (exchange.transfer() != Transfer.ADVANCING) {
                    assertThat(exchange.reply()).isNotDone();
                    response.write('x');
                    Thread.sleep(5); // The speed of the link.
                }
                Await.until(() -> exchange.transfer() == Transfer.SMALL);
            }
        }
    }

    @Test
    void largeRequestAdvancesOnlyWhileTheServerReadsIt() throws Exception {
        try (ServerSocket listener = FakeServer.blackHole();
                HttpTransport transport = transport(1)) {
            listener.setReceiveBufferSize(64 << 10);
            Request large = put("/large", () -> new byte[32 << 20]); // Exceeds the buffers of both sockets.
            Exchange exchange = transport.open(Endpoint.parse(FakeServer.url(listener)), large);
            exchange.start();
            try (Socket connection = listener.accept()) {
                Await.until(() -> exchange.transfer() == Transfer.LARGE);
                connection.setSoTimeout(20_000);
                while (exchange.transfer() != Transfer.ADVANCING) {
                    connection.getInputStream().skipNBytes(64 << 10);
                }
                Await.until(() -> exchange.transfer() == Transfer.LARGE);
            }
        }
    }

    private static ServerSocket listen(InetAddress address) {
        try {
            return new ServerSocket(0, 1, address);
        } catch (IOException none) {
            throw new TestAbortedException("this machine has no IPv6 loopback address: " + none.getMessage());
        }
    }

    private static void answerOne(ServerSocket listener) {
        try (Socket socket = listener.accept()) {
            byte[] request = new byte[1_024];
            assertThat(socket.getInputStream().read(request)).isPositive();
            socket.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void oversizedResponseFailsTheExchange() throws Exception {
        try (FakeServer server = new FakeServer(request -> Response.json(200, "x".repeat((64 << 20) + 1)));
                HttpTransport transport = transport(1)) {
            Exchange exchange = transport.open(Endpoint.parse(server.url()), put("/long", "x"));
            exchange.start();
            assertThatThrownBy(() -> exchange.reply().get())
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining("longer than 67108864 bytes");
            assertThat(exchange.maybeSent()).isTrue();
        }
    }

    @Test
    void closedTransportFailsInFlightAndNewExchanges() throws Exception {
        CountDownLatch answer = new CountDownLatch(1);
        try (FakeServer server = new FakeServer(request -> {
            answer.await();
            return Response.json(200, "{}");
        })) {
            Endpoint endpoint = Endpoint.parse(server.url());
            HttpTransport transport = transport(2);
            Exchange running = transport.open(endpoint, put("/running", "x"));
            running.start();
            transport.close();
            assertThatThrownBy(() -> running.reply().get())
                    .hasCauseInstanceOf(TransportException.class)
                    .hasMessageContaining("request aborted");
            Exchange late = transport.open(endpoint, put("/late", "x"));
            late.start();
            assertThatThrownBy(() -> late.reply().get()).hasMessageContaining("closed");
            assertThat(late.maybeSent()).isFalse();
            answer.countDown();
        }
    }

    /** The body is supplied in a task of the event loop, after the loop has checked whether it is shutting down. */
    @Test
    void closingWhileTheEventLoopRunsATaskStillClosesTheConnections() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HttpTransport transport = transport(1);
            Endpoint endpoint = Endpoint.parse("http://127.0.0.1:" + server.getLocalPort());
            Exchange first = transport.open(endpoint, put("/first", "x"));
            first.start();
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(30_000);
                assertThat(connection.getInputStream().read()).isEqualTo('P');
                connection
                        .getOutputStream()
                        .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                first.reply().get();
                transport
                        .open(endpoint, put("/second", () -> {
                            transport.close();
                            return new byte[0];
                        }))
                        .start();
                assertThat(connection.getInputStream().readAllBytes())
                        .asString(StandardCharsets.UTF_8)
                        .contains("/first");
            }
        }
    }

    /** A renewal with a short TTL gives up each attempt before the pool would open a second connection for it. */
    @Test
    void urgentRequestsThatGiveUpBehindAHungOneGetAnotherConnection() throws Exception {
        try (FakeServer server = new FakeServer(request -> {
                    new CountDownLatch(request.target().equals("/hung") ? 1 : 0).await();
                    return Response.json(200, "{}");
                });
                HttpTransport transport = transport(4)) {
            Endpoint endpoint = Endpoint.parse(server.url());
            Exchange hung = transport.openUrgent(endpoint, put("/hung", ""));
            hung.start();
            Await.until(() -> !server.requests().isEmpty());

            Await.until(() -> {
                Exchange renewal = transport.openUrgent(endpoint, put("/renewal", ""));
                renewal.start();
                Await.gracePeriod();
                return !renewal.abortUnsent("late");
            });

            Await.until(() -> server.requests().size() == 2);
            assertThat(hung.reply()).isNotDone();
        }
    }
}
