package io.balsa.clientsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Key;
import io.balsa.client.ListQuery;
import io.balsa.client.NewMember;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Role;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the calls that the simulation's workloads do not make. A proxy disturbs the first request of each call to a real server.
 * The call must still return its true result, or report an unknown outcome if it cannot be retried safely.
 */
@Tag("extended")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ProxyFaultsTest {
    private static final Duration TTL = Duration.ofHours(1);

    enum Fault {
        NONE,
        LOST_RESPONSE,
        // The proxy sends this status and does not forward the request.
        HTTP_307,
        HTTP_429,
        HTTP_502
    }

    private final AtomicReference<@Nullable Fault> nextFault = new AtomicReference<>();
    private LocalNode server;
    private HttpProxy proxy;
    private BalsaClient direct;
    private BalsaClient client;
    private String name;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        server = new LocalNode(directory, "n1");
        server.start(LocalNode.SOLE_VOTER);
        server.awaitReady();
        proxy = new HttpProxy(this::handle);
        direct = server.client().build();
    }

    @BeforeEach
    void connect() {
        client = server.client().endpoints(proxy.url()).discovery(false).build();
        client.put("warm", "");
        name = UUID.randomUUID().toString();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @AfterAll
    void stop() {
        direct.close();
        proxy.close();
        server.close();
    }

    @ParameterizedTest
    @EnumSource
    void keyCalls(Fault fault) {
        long lease = direct.lease(TTL).id();
        long ended = direct.lease(TTL).id();
        direct.endLease(ended);
        ListQuery keys = ListQuery.prefix(name);
        direct.put(name, "text");

        returns(
                fault,
                1L,
                () -> client.put(name + "/ttl", "", CallOption.ttl(TTL)).version());
        returns(
                fault,
                1L,
                () -> client.put(name + "/leased", "", CallOption.lease(lease)).version());
        returns(
                fault,
                true,
                () -> direct.get(client.append(name + "/queue/", "").key()).isPresent());
        returns(fault, "lease_not_found", () -> client.put(name, "", CallOption.lease(ended)));
        returns(fault, "fence_lost", () -> client.put(name, "", CallOption.fence(name, ended)));
        returns(fault, "not_a_number", () -> client.counter(name).add(1));
        returns(fault, 4L, () -> client.countAsync(keys).join().keys());
        returns(fault, 4, () -> client.listPageAsync(keys).join().items().size());
        returns(fault, 4L, () -> client.deletePrefix(name));
        returns(fault, false, () -> client.delete(name));
        returns(fault, false, () -> client.get(name).isPresent());
    }

    @ParameterizedTest
    @EnumSource
    void leaseCalls(Fault fault) {
        long lease = direct.lease(TTL).id();
        direct.put(name, "", CallOption.lease(lease));

        returns(fault, TTL, () -> client.leaseInfo(lease).ttl());
        returns(fault, false, () -> client.listLeasesAsync(null).join().items().isEmpty());
        returns(fault, true, () -> client.keepAlive(lease).isAlive());
        returns(fault, 1L, () -> client.endLease(lease));
        returns(fault, "lease_not_found", () -> client.endLease(lease));
        returns(fault, "lease_not_found", () -> client.keepAlive(lease));
        returns(fault, "lease_not_found", () -> client.leaseInfo(lease));
    }

    @ParameterizedTest
    @EnumSource
    void lockCalls(Fault fault) {
        var lock = client.lock(name).ttl(TTL);
        returns(fault, false, () -> lock.holder().isPresent());
        returns(fault, false, () -> lock.info().isPresent());

        Held held = direct.lock(name).ttl(TTL).value("other").acquire(TTL);
        returns(fault, "other", () -> lock.holder().orElseThrow().value());
        returns(fault, 1, () -> client.locksAsync(name).join().size());
        returns(fault, 1, () -> client.listLocksAsync(name, null).join().items().size());
        returnsUnlessDisturbed(fault, "no_waiter", () -> lock.requestStepDown(held.fence(), Duration.ofSeconds(5)));
        returns(fault, false, () -> lock.tryAcquire().isPresent());

        direct.endLease(held.fence());
        returns(fault, "fence_lost", () -> lock.requestStepDown(held.fence(), Duration.ofSeconds(5)));
        returns(fault, true, () -> lock.tryAcquire().isPresent());

        // This comes last, because the client leaves the queue in the background, where it would take the next fault.
        direct.lock(name + "/held").ttl(TTL).acquire(TTL);
        returns(fault, "lock_held", () -> client.lock(name + "/held").acquire(Duration.ZERO));
    }

    @ParameterizedTest
    @EnumSource
    void accessCalls(Fault fault) {
        var access = client.access();
        returnsUnlessDisturbed(fault, "role_not_found", () -> access.putUser(name, List.of(name)));
        returnsUnlessDisturbed(fault, "user_not_found", () -> access.newToken(name));
        returnsUnlessDisturbed(
                fault, name, () -> access.putRole(Role.named(name)).name());
        direct.access().putRole(Role.named(name));
        returnsUnlessDisturbed(
                fault, name, () -> access.putUser(name, List.of(name)).name());
        direct.access().putUser(name, List.of(name));
        returnsUnlessDisturbed(fault, "role_in_use", () -> access.deleteRole(name));
        returnsUnlessDisturbed(fault, name, () -> access.newToken(name).user());
        String token = Objects.requireNonNull(direct.access().newToken(name).id());
        returnsUnlessDisturbed(fault, true, () -> access.deleteToken(token));
        returnsUnlessDisturbed(fault, true, () -> access.deleteUser(name));
        direct.access().deleteUser(name);
        returnsUnlessDisturbed(fault, false, () -> access.deleteUser(name));
        returnsUnlessDisturbed(fault, true, () -> access.deleteRole(name));
    }

    @ParameterizedTest
    @EnumSource
    void historyCalls(Fault fault) {
        var history = client.history();
        returnsUnlessDisturbed(fault, true, () -> history.enable().enabled());
        direct.history().enable();
        long first = direct.put(name, "1").modRevision();
        long second = direct.put(name, "2").modRevision();

        returns(fault, "1", () -> client.at(first).get(name).orElseThrow().valueText());
        returns(
                fault,
                2,
                () -> history.versionsPageAsync(Key.of(name), 10, null)
                        .join()
                        .items()
                        .size());
        returnsUnlessDisturbed(fault, second, () -> history.compact(second).oldest());
        direct.history().compact(second);
        returns(fault, "compacted", () -> client.at(first).get(name));
        returnsUnlessDisturbed(fault, true, () -> history.advance(second + 100).revision() >= second + 100);
        returnsUnlessDisturbed(fault, false, () -> history.disable().enabled());
    }

    @ParameterizedTest
    @EnumSource
    void clusterCalls(Fault fault) {
        returns(fault, 1, () -> client.clusterAsync().join().members().size());
        returns(fault, 1, () -> client.electionsAsync(10).join().elections().size());
        returns(fault, "not_found", () -> client.electionAsync(1_000).join());
        returnsUnlessDisturbed(fault, "member_exists", () -> client.addMember(NewMember.of("n1", server.raft)));
        returnsUnlessDisturbed(fault, "member_not_found", () -> client.removeMember("n9", null));
        returnsUnlessDisturbed(fault, "member_not_found", () -> client.promoteMember("n9", null));
        returnsUnlessDisturbed(fault, "n1", () -> client.transferLeadership("n1"));
    }

    /** Checks a write whose outcome is unknown after any fault, because a proxy's error does not prove that it was not applied. */
    private void returnsUnlessDisturbed(Fault fault, Object expected, Supplier<Object> call) {
        returns(fault, fault == Fault.NONE ? expected : UnknownOutcomeException.class, call);
    }

    /** Checks the call's result, or the code of its rejection. */
    private void returns(Fault fault, Object expected, Supplier<Object> call) {
        nextFault.set(fault);
        Object result;
        try {
            result = call.get();
        } catch (CompletionException failed) {
            result = outcome(Objects.requireNonNull(failed.getCause()));
        } catch (RuntimeException failed) {
            result = outcome(failed);
        }
        assertThat(nextFault.get()).as("a fault that met no request").isNull();
        assertThat(result).isEqualTo(expected);
    }

    private static Object outcome(Throwable failure) {
        return failure instanceof NotAppliedException rejected ? rejected.code() : failure.getClass();
    }

    private void handle(HttpProxy.Request request, HttpProxy.Link link) throws IOException, InterruptedException {
        boolean examinesServer = request.target().matches("/v1/(status|limits).*|/version|.*\\?probe.*");
        Fault fault = Objects.requireNonNullElse(examinesServer ? null : nextFault.getAndSet(null), Fault.NONE);
        switch (fault) {
            case NONE -> link.forward(server.httpPort, request);
            case LOST_RESPONSE -> {
                link.send(server.httpPort, request).close();
                link.close();
            }
            case HTTP_307 -> {
                List<String> head = List.of(
                        "HTTP/1.1 307 Proxy", "Content-Length: 0", "Location: " + proxy.url() + request.target());
                link.relay(new HttpProxy.Response(head, InputStream.nullInputStream()), () -> {});
            }
            case HTTP_429 -> link.reject(429);
            case HTTP_502 -> link.reject(502);
        }
    }
}
