package io.balsa.port.etcd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.etcd.proto.TextResponse;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.CallCounts;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.StoreSetup;
import io.balsa.port.http.InProcessNode;
import io.balsa.report.metrics.Metrics;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class MetricsServiceTest {
    /** The work that calls have handed to worker threads. The test decides when it runs. */
    private final List<Supplier<?>> work = new ArrayList<>();

    @SuppressWarnings("unchecked") // The service only calls runBlocking.
    private final Call<TextResponse> call = (Call<TextResponse>) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Call.class},
            (proxy, method, arguments) -> work.add((Supplier<?>) arguments[0]));

    @Test
    void waitingCallsShareOneScrapeButALaterCallGetsANewOne() {
        try (InProcessNode node = new InProcessNode();
                Metrics metrics = new Metrics()) {
            CallCounts counts = new CallCounts();
            MetricsService service =
                    new MetricsService(new EtcdNode(node, () -> "cluster", new StoreSetup(node)), metrics, counts);
            service.respond(call);
            service.respond(call);
            Object first = work.get(0).get();
            counts.of(Methods.PUT).ended(null);
            assertThat(work.get(1).get()).isSameAs(first);

            service.respond(call);
            assertThat(((TextResponse) work.get(2).get()).getText()).contains("grpc_method=\"Put\"");
        }
    }
}
