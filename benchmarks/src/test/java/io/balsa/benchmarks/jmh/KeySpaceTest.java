package io.balsa.benchmarks.jmh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.process.Ports;
import io.balsa.process.TcpProxy;
import java.net.URI;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class KeySpaceTest {
    @Test
    void loadOutlastsTheDefaultDeadline() throws Exception {
        try (EmbeddedServers servers = new EmbeddedServers(1);
                TcpProxy proxy = new TcpProxy(
                        Ports.free(), URI.create(servers.urls().getFirst()).getPort())) {
            proxy.cut(TcpProxy.Direction.FORWARD);
            String url = "http://127.0.0.1:" + proxy.port();
            try (KeySpace keys = new KeySpace(List.of(url), 10)) {
                FutureTask<Long> load = new FutureTask<>(() -> {
                    keys.load();
                    return keys.revision();
                });
                Thread.ofPlatform().start(load);
                while (proxy.heldBack() == 0) {
                    Thread.sleep(10);
                }
                try (BalsaClient later = BalsaClient.connect(url)) {
                    assertThatThrownBy(() -> later.get("key")).isInstanceOf(BalsaException.class);
                }
                proxy.heal();

                assertThat(load.get()).isEqualTo(10);
            }
        }
    }
}
