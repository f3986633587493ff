package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.client.internal.net.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Sends the first attempts of several renewals to one server in one batch. Confined to its event loop. */
final class RenewalRound {
    private static final Pattern STATUS = Pattern.compile("\"status\":(\\d+)");
    private static final String LEASES = "/v1/leases/";

    private final Pools pools;
    private final Endpoint server;
    private final Exchange carrier;
    private final List<Renewal> renewals = new ArrayList<>();

    RenewalRound(Pools pools, Endpoint server) {
        this.pools = pools;
        this.server = server;
        this.carrier = pools.take(server);
    }

    /** Returns an exchange whose request waits for {@link #send}. */
    Exchange join(Endpoint target) {
        return target.equals(server) ? new Renewal() : pools.take(target);
    }

    void send() {
        if (renewals.size() == 1) {
            carrier.send(renewals.getFirst().request, renewals.getFirst().then);
            return;
        }
        String body = renewals.stream()
                .map(renewal -> "{\"op\":\"keepalive\",\"lease\":" + renewal.lease() + "}")
                .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
        carrier.send(
                pools.request("POST /v1/batch?timeout=10s", body, "Content-Type: application/json\r\n"),
                this::received);
    }

    private void received(Reply batch) {
        List<Integer> statuses = STATUS.matcher(batch.body())
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
        for (int i = 0; i < renewals.size(); i++) {
            renewals.get(i).then.accept(batch.status() == 200 ? batch.withStatus(statuses.get(i)) : batch);
        }
    }

    private final class Renewal implements Exchange {
        private String request = "";
        private Consumer<Reply> then = reply -> {};
        private boolean isAbandoned;

        @Override
        public void send(String alone, Consumer<Reply> listener) {
            request = alone;
            then = listener;
            renewals.add(this);
        }

        String lease() {
            return request.substring(request.indexOf(LEASES) + LEASES.length(), request.indexOf("/keepalive"));
        }

        @Override
        public void abandon() {
            isAbandoned = true;
            if (renewals.stream().allMatch(renewal -> renewal.isAbandoned)) {
                carrier.abandon();
            }
        }
    }
}
