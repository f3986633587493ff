package io.balsa.port.etcd.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.WatchCancelRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchProgressRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.rpc.Methods;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/** One watch stream. It records each watch's events, however the server has grouped them into responses. */
final class RecordedWatches implements AutoCloseable {
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(25);

    final Map<Long, List<Event>> events = new TreeMap<>();

    private final EtcdClient.Exchange<WatchRequest, WatchResponse> stream;

    RecordedWatches(EtcdClient client) {
        stream = client.open(Methods.WATCH);
    }

    WatchResponse create(WatchCreateRequest request) throws InterruptedException {
        stream.send(WatchRequest.newBuilder().setCreateRequest(request).build());
        WatchResponse created = until(WatchResponse::getCreated);
        if (!created.getCanceled()) {
            events.put(created.getWatchId(), new ArrayList<>());
        }
        return created;
    }

    WatchResponse cancel(long id) throws InterruptedException {
        stream.send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
        return until(WatchResponse::getCanceled);
    }

    WatchResponse until(Predicate<WatchResponse> wanted) throws InterruptedException {
        WatchResponse response = stream.next();
        while (!wanted.test(response)) {
            record(response);
            response = stream.next();
        }
        return response;
    }

    /**
     * Reads until a progress notification reaches this revision. Repeats the request, which etcd ignores while a watch
     * lags.
     */
    void readUpTo(long revision) throws InterruptedException {
        while (!events.isEmpty()) {
            stream.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
            for (WatchResponse next = stream.poll(PROGRESS_INTERVAL);
                    next != null;
                    next = stream.poll(PROGRESS_INTERVAL)) {
                if (next.getWatchId() == -1 && next.getHeader().getRevision() >= revision) {
                    return;
                }
                record(next);
            }
        }
    }

    private void record(WatchResponse response) {
        assertThat(response.getCanceled()).as("canceled: %s", response).isFalse();
        if (response.getEventsCount() > 0) {
            List<Event> earlier = Objects.requireNonNull(events.get(response.getWatchId()), "events before 'created'");
            if (!earlier.isEmpty()) {
                assertThat(response.getEvents(0).getKv().getModRevision())
                        .as("a revision must not be split")
                        .isGreaterThan(earlier.get(earlier.size() - 1).getKv().getModRevision());
            }
            earlier.addAll(response.getEventsList());
        }
    }

    @Override
    public void close() {
        stream.close();
    }
}
