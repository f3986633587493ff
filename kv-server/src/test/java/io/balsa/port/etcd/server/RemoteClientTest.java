package io.balsa.port.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** gRPC calls from an address that protected mode does not admit. */
@Timeout(300)
final class RemoteClientTest {
    @Test
    void callsAndOpenStreamsFailOnceAuthenticationIsOff(@TempDir Path directory) throws Exception {
        AtomicBoolean authenticates = new AtomicBoolean(true);
        ProtectedMode mode = new ProtectedMode((from, to) -> false, null, null, authenticates::get, () -> true);
        Vertx vertx = Vertx.vertx();
        try (EchoServer server = new EchoServer(vertx, directory, ClientLimits.DEFAULT, 60_000, mode);
                EtcdClient client = EtcdClient.connect(server.port);
                var idle = client.open(Methods.LEASE_KEEP_ALIVE);
                var active = client.open(Methods.LEASE_KEEP_ALIVE)) {
            for (var stream : List.of(idle, active)) {
                stream.send(Methods.LEASE_KEEP_ALIVE.request());
                assertThat(stream.next()).isNotNull();
            }

            authenticates.set(false);
            active.send(Methods.LEASE_KEEP_ALIVE.request());
            RpcError error = client.failure(Methods.RANGE, Methods.RANGE.request());
            assertThat(error.code()).isEqualTo(StatusCode.PERMISSION_DENIED);
            assertThat(error.message()).contains("--auth ", "--allow-unauthenticated");
            assertThatThrownBy(active::next).hasMessageContaining(error.message());
            assertThat(idle.awaitEnd()).isEqualTo(error);
            assertThat(client.call(Methods.HEALTH_CHECK)).isEqualTo(Methods.HEALTH_CHECK.response());
        } finally {
            vertx.close().await();
        }
    }
}
