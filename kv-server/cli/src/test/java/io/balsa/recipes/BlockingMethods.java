package io.balsa.recipes;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Codec;
import io.balsa.client.HistoryLimits;
import io.balsa.client.Key;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.client.NewMember;
import io.balsa.client.Role;
import io.balsa.client.Txn;
import io.balsa.client.TypedListener;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import io.balsa.testkit.ConnectedMethods;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the client's public blocking methods, and calls them with sample arguments. */
final class BlockingMethods {
    /** The methods that wait for no server. Any new method counts as blocking until it is listed here. */
    private static final Pattern LOCAL = Pattern.compile(".*\\.(toString|ttl|elect|onChange)"
            + "|BalsaClient\\.(counter|typed|register|lock|multiLock|readWriteLock|semaphore|barrier|access|history|at|watchLocks)"
            + "|DistributedLock\\.(name|value)|MultiLock\\.value|RevisionView\\.revision"
            + "|BalsaClient\\.partitions|Partitions\\..*"
            + "|LeaderElection\\.(isLeader|rejection|lastError|checkFailure|stepDown)"
            + "|Registration\\.(isConfirmed|lastError|update|close)"
            + "|CachedPrefix\\.(get|snapshot|revision|staleFor|wasEmptied|close)");

    private static final Codec<String> TEXT =
            Codec.of(text -> text.getBytes(StandardCharsets.UTF_8), bytes -> new String(bytes, StandardCharsets.UTF_8));

    private final BalsaClient client;
    private final BalsaClient peer;
    private final String url;
    private final String name;
    private final long lease;
    private final List<AutoCloseable> receivers = new ArrayList<>();

    /** Uses {@code name} for all keys and recipes, and {@code lease} where a lease is adopted. */
    BlockingMethods(BalsaClient client, BalsaClient peer, String url, String name, long lease) {
        this.client = client;
        this.peer = peer;
        this.url = url;
        this.name = name;
        this.lease = lease;
    }

    static List<Method> all() throws IOException, ClassNotFoundException {
        return ConnectedMethods.all().stream()
                .filter(method -> method.getReturnType() != CompletableFuture.class)
                .filter(method -> !LOCAL.matcher(nameOf(method)).matches())
                .toList();
    }

    static String nameOf(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    /** Returns a call that closes the method's result, and yields "ok", an error code or an exception's name. */
    Callable<String> prepare(Method method) {
        Object receiver = sample(method.getDeclaringClass(), method);
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(type -> sample(type, method))
                .toArray();
        return () -> {
            try {
                Object result = method.invoke(receiver, arguments);
                consume(result instanceof Optional<?> optional ? optional.orElse(null) : result);
                return Caller.OK;
            } catch (InvocationTargetException | RuntimeException thrown) {
                Throwable failure =
                        thrown instanceof InvocationTargetException wrapper ? wrapper.getTargetException() : thrown;
                return failure instanceof BalsaException known
                        ? known.code()
                        : failure.getClass().getSimpleName();
            }
        };
    }

    private void consume(@Nullable Object result) throws Exception {
        if (result instanceof Stream<?> lazy) {
            lazy.forEach(item -> {});
        } else if (result instanceof AutoCloseable resource
                && !(result instanceof Lease adopted && adopted.id() == lease)) {
            resource.close();
        }
    }

    private Object sample(Class<?> type, Method method) {
        return switch (type.getSimpleName()) {
            case "BalsaClient" -> client;
            case "Access" -> client.access();
            case "History" -> client.history();
            case "RevisionView" -> client.at(1);
            case "Counter" -> client.counter(name);
            case "TypedKeys" -> client.typed(TEXT);
            case "DistributedLock" -> client.lock(name).ttl(Caller.LONG_TTL);
            case "MultiLock" -> client.multiLock(name, name + "-second").ttl(Caller.LONG_TTL);
            case "Semaphore" -> client.semaphore(name, 1).ttl(Caller.LONG_TTL);
            case "DistributedReadWriteLock" -> client.readWriteLock(name).ttl(Caller.LONG_TTL);
            case "Barrier" -> client.barrier(name, 1);
            case "CachedPrefix" -> opened(client.cached(name));
            case "LeaderElection" -> opened(leader());
            case "String" ->
                switch (method.getName()) {
                    case "status" -> url;
                    case "promoteMember", "removeMember" -> "n2";
                    default -> name;
                };
            case "Object" -> name;
            case "Function" -> (Function<Optional<String>, String>) _ -> name;
            case "Key" -> Key.of(name);
            case "byte[]" -> new byte[1];
            case "long", "Long" -> method.getName().equals("keepAlive") ? lease : nextRevisionIfAwaited(method);
            case "int" -> 1;
            case "boolean" -> false;
            case "Duration" -> Caller.LONG_TTL;
            case "Instant" -> Instant.EPOCH;
            case "List" -> List.of();
            case "Collection" -> new ArrayList<>();
            case "CallOption[]" -> new CallOption[0];
            case "KeyValue" -> peer.get("sample").orElseThrow();
            case "TypedValue" -> peer.typed(TEXT).get("sample").orElseThrow();
            case "Txn" -> Txn.when().then(Txn.put(name, ""));
            case "ListQuery" -> ListQuery.prefix(name);
            case "Watched" -> Watched.prefix(name);
            case "WatchListener" -> (WatchListener) changes -> {};
            case "TypedListener" -> (TypedListener<String>) (revision, changes) -> {};
            case "NewMember" -> new NewMember(name, name, false, 1L);
            case "Role" -> Role.named(name);
            case "HistoryLimits" -> HistoryLimits.unchanged();
            case "OutputStream" -> OutputStream.nullOutputStream();
            default -> throw new AssertionError("add a sample of " + type + " for " + method);
        };
    }

    private long nextRevisionIfAwaited(Method method) {
        return method.getDeclaringClass() == CachedPrefix.class
                ? peer.put(name, "").modRevision() + 1
                : 1;
    }

    private LeaderElection leader() {
        LeaderElection election = client.lock(name).ttl(Caller.LONG_TTL).elect(held -> new CountDownLatch(1).await());
        RecipeServer.eventually(election::isLeader);
        return election;
    }

    private AutoCloseable opened(AutoCloseable receiver) {
        receivers.add(receiver);
        return receiver;
    }

    void closeReceivers() throws Exception {
        for (AutoCloseable receiver : receivers) {
            receiver.close();
        }
    }
}
