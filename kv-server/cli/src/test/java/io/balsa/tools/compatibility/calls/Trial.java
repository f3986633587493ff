package io.balsa.tools.compatibility.calls;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.client.Consistency;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.net.HostResolver;
import io.balsa.tools.compatibility.calls.Row.Host;
import io.balsa.tools.compatibility.calls.Row.Style;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** Makes one row's call with a new client, and judges the result. */
final class Trial implements AutoCloseable {
    /** Twice the default, which leaves a slow machine seconds to spare after a slow response. */
    static final Duration DEADLINE = Duration.ofSeconds(10);

    private static final int CONCURRENT_CALLERS = 4;

    /** The codes with which a client reports that it has no result from Balsa. A backup that a proxy limits has none. */
    private static final Pattern NO_RESULT =
            Pattern.compile("deadline|no_answer|unavailable|cut_off|unreachable|bad_answer|http_\\d+|");

    private final Row row;
    private final Route route;
    private final BalsaClient client;
    private final List<Callable<Result>> callers = new ArrayList<>();

    /** Connects the client, and prepares the call. */
    Trial(Row row, int serverPort, String token, BalsaClient peer) throws Exception {
        this.row = row;
        int count = row.style() == Style.CONCURRENT && !row.scenario().isExclusive() ? CONCURRENT_CALLERS : 1;
        route = new Route(row, serverPort, count);
        client = configure(BalsaClient.builder().endpoints(route.url()).token(token))
                .build();
        client.put("warm", "");
        for (int i = 0; i < count; i++) {
            Fixture fixture = new Fixture(row, client, peer, route.url());
            Scenario.Call call = row.scenario().preparation().prepare(fixture);
            callers.add(() -> judge(() -> call.run(fixture)));
        }
    }

    private ClientBuilder configure(ClientBuilder builder) throws ReflectiveOperationException {
        // The JVM's own resolver can be neither slowed down nor changed for one client.
        Method setResolver = ClientBuilder.class.getDeclaredMethod("resolver", HostResolver.Resolver.class);
        setResolver.setAccessible(true);
        setResolver.invoke(builder, (HostResolver.Resolver) host -> route.resolve());
        // A discovery request would look like the call's own, and could take its fault.
        builder.deadline(DEADLINE).discovery(!row.scenario().name().equals("status"));
        return switch (row.option()) {
            case DEFAULTS, EXACTLY_ONCE, IDEMPOTENCY_KEY -> builder;
            case NO_BATCHING -> builder.batching(false);
            case NO_SESSIONS -> builder.writeSessions(false);
            case NO_DISCOVERY -> builder.discovery(false);
            case ONE_CONNECTION -> builder.connectionsPerEndpointMax(1);
            case LEASE_READS -> builder.consistency(Consistency.LEASE);
            case STALE_READS -> builder.consistency(Consistency.STALE);
            case OBSERVER -> builder.observer(new ClientObserver() {});
        };
    }

    void awaitOutdatedAddress() throws InterruptedException {
        route.awaitOutdatedAddress();
    }

    /** Returns the worst result of any caller. */
    Result run() throws InterruptedException, ExecutionException {
        awaitOutdatedAddress();
        route.degrade();
        if (row.host() != Host.IP_ADDRESS) {
            Thread.sleep(500); // A write on a connection that is just closing would have an unknown outcome.
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Result> results = new ArrayList<>();
        try {
            for (Future<Result> result : threads.invokeAll(callers)) {
                results.add(result.get());
            }
        } finally {
            threads.shutdown();
        }
        Result worst = results.stream().max(Comparator.comparing(Result::kind)).orElseThrow();
        if (route.hasLeakedToken()) {
            return new Result(Result.Kind.WRONG, "another service got the token");
        }
        if (worst.kind() == Result.Kind.EXPECTED && !route.hasInjected()) {
            return new Result(Result.Kind.WRONG, "the call made no request");
        }
        return worst;
    }

    private Result judge(Callable<Object> call) throws Exception {
        try {
            return judge(String.valueOf(call.call()));
        } catch (CompletionException wrapped) {
            return judge(Objects.requireNonNull(wrapped.getCause()));
        } catch (RuntimeException | TimeoutException | NoSuchMethodError failure) {
            return judge(failure); // An older release lacks some methods.
        }
    }

    private Result judge(String value) {
        return new Result(value.equals(row.scenario().expected()) ? Result.Kind.EXPECTED : Result.Kind.WRONG, value);
    }

    private Result judge(Throwable failure) {
        if (failure instanceof NotAppliedException rejected
                && !NO_RESULT.matcher(rejected.code()).matches()) {
            return new Result(judge(rejected.code()).kind(), rejected.toString());
        }
        return new Result(route.hasFinalRejection() ? Result.Kind.EXEMPT : Result.Kind.NONE, failure.toString());
    }

    @Override
    public void close() {
        client.close();
        route.close();
    }
}
