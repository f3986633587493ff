package io.balsa.port.etcd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.balsa.kv.Credential;
import io.balsa.port.admission.Budgets;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.StoreSetup;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.report.metrics.Metrics;
import io.balsa.storage.backup.Backups;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.lang.reflect.Proxy;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class SnapshotServiceTest implements Backups {
    private static final long APPLIED = 8;

    /** The service's next steps: a {@link Runnable} to poll again, or a {@link Supplier} that opens the backup. */
    private final BlockingQueue<Object> steps = new LinkedBlockingQueue<>();

    @Override
    public long requestCheckpoint() {
        return APPLIED;
    }

    @Override
    public @Nullable Reading open() {
        return null;
    }

    @Test
    @Timeout(120)
    void snapshotWaitsForTheAppliedIndexEvenIfTheStatusLags() throws InterruptedException {
        try (InProcessNode node = new InProcessNode();
                Metrics metrics = new Metrics()) {
            node.progress(APPLIED, APPLIED - 1);
            Handlers handlers = new Handlers(GlobalEventExecutor.INSTANCE);
            new SnapshotService(
                            new EtcdNode(node, () -> "cluster", new StoreSetup(node)),
                            this,
                            () -> "cluster",
                            () -> "uuid",
                            new Budgets(HttpConfig.localhost(0).limits(), metrics).memory(),
                            metrics.snapshots())
                    .register(handlers);
            call(handlers.entries().get(0));

            for (int poll = 0; poll < 3; poll++) {
                assertThat(steps.take()).isInstanceOfSatisfying(Runnable.class, Runnable::run);
            }
            node.progress(APPLIED, APPLIED);
            ((Runnable) steps.take()).run();
            assertThat(steps.take()).isInstanceOf(Supplier.class);
        }
    }

    @SuppressWarnings("unchecked") // The call gets no response.
    private <Q extends Message, R extends Message> void call(Handlers.Entry<Q, R> handler) {
        Call<R> call = (Call<R>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Call.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "credential" -> Credential.ANONYMOUS;
                    case "timeoutMillis" -> 60_000L;
                    case "isOpen" -> true;
                    case "then" -> arguments[1];
                    case "after" -> steps.add(arguments[1]);
                    case "runBlocking" -> steps.add(arguments[0]);
                    default -> throw new AssertionError(method);
                });
        handler.open().apply(call).onRequest(handler.method().request());
    }
}
