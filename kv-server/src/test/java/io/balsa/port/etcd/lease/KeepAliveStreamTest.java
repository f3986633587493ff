package io.balsa.port.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseGrantResponse;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseKeepAliveResponse;
import io.balsa.kv.Credential;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.StoreSetup;
import io.balsa.port.http.InProcessNode;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class KeepAliveStreamTest {
    private final InProcessNode node = new InProcessNode();
    private final BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
    private long resultDelayMillis;
    private Runnable beforeResult = () -> {};

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void delayedRenewalReportsTheRemainingTime() throws InterruptedException {
        assertThat(renewAfter(Duration.ofMillis(600), 300_000)).isBetween(1L, 299L);
    }

    @Test
    void renewalWhoseTtlIsSpentIsRepeated() throws InterruptedException {
        assertThat(renewAfter(Duration.ofMillis(1_600), 2_000)).isPositive();
        assertThat(node.writes()).as("the setup, the grant and two renewals").isGreaterThanOrEqualTo(4);
    }

    /** Otherwise a slow server would keep the lease of a hung client alive. */
    @Test
    void renewalIsRepeatedOnlyOnce() throws InterruptedException {
        resultDelayMillis = 600;

        assertThat(responseAfter(Duration.ZERO, 1_000)).isEqualTo(Errors.TIMEOUT);
    }

    @Test
    void delayedGrantIsRenewedAndReportsTheFullTtl() throws InterruptedException {
        assertThat(((LeaseGrantResponse) delayedGrant()).getTTL()).isEqualTo(300);
        assertThat(node.writes()).as("the setup, the grant and a renewal").isEqualTo(3);
    }

    @Test
    void delayedGrantTimesOutIfItsLeaseIsGone() throws InterruptedException {
        beforeResult =
                () -> node.write(CommandCodec.encode(new LeaseCommand.Revoke(7, LeaseKind.ETCD)), 60_000, ended -> {});

        assertThat(delayedGrant()).isEqualTo(Errors.TIMEOUT);
    }

    private Object delayedGrant() throws InterruptedException {
        resultDelayMillis = 510;
        LeaseService.grant(
                new EtcdNode(node, () -> "cluster", new StoreSetup(node)),
                LeaseGrantRequest.newBuilder().setID(7).setTTL(300).build(),
                call());
        return responses.take();
    }

    private Consumer<Object> delayed(Consumer<Object> next) {
        return result -> CompletableFuture.delayedExecutor(resultDelayMillis, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    beforeResult.run();
                    next.accept(result);
                });
    }

    private long renewAfter(Duration delay, long ttlMillis) throws InterruptedException {
        return ((LeaseKeepAliveResponse) responseAfter(delay, ttlMillis)).getTTL();
    }

    @SuppressWarnings("unchecked") // The proxy accepts any response.
    private <T extends Message> Call<T> call() {
        return (Call<T>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Call.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "credential" -> Credential.ANONYMOUS;
                    case "timeoutMillis" -> 60_000L;
                    case "then" -> delayed((Consumer<Object>) arguments[arguments.length - 1]);
                    case "send", "reply", "fail" -> responses.add(arguments[0]);
                    default -> true;
                });
    }

    private Object responseAfter(Duration delay, long ttlMillis) throws InterruptedException {
        node.write(CommandCodec.encode(new LeaseCommand.GrantEtcd(7, ttlMillis)), 60_000, granted -> {});
        node.hold();
        new KeepAliveStream(
                        new EtcdNode(node, () -> "cluster", new StoreSetup(node)), new KeepAliveStream.Shared(), call())
                .onRequest(LeaseKeepAliveRequest.newBuilder().setID(7).build());
        await().pollDelay(delay).until(responses::isEmpty);
        node.release();
        return responses.take();
    }
}
