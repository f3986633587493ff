package io.balsa.etcd.lock;

import io.balsa.etcd.proto.LeaderResponse;
import io.balsa.etcd.rpc.Call;
import io.balsa.etcd.support.Keys;
import io.balsa.kv.Change;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.RangeRead;
import io.balsa.watch.Selection;
import io.balsa.watch.Watch;
import org.jspecify.annotations.Nullable;

/** One Observe call: sends an election's leader, each value that it proclaims, and then its successor. */
final class Observation {
    private final Queues queues;
    private final Call<LeaderResponse> call;
    private final KeyRange queue;
    private @Nullable Watch watch;

    Observation(Queues queues, Call<LeaderResponse> call, KeyRange queue) {
        this.queues = queues;
        this.call = call;
        this.queue = queue;
    }

    void start() {
        call.onClose(this::stopWatching);
        findLeader();
    }

    private void findLeader() {
        queues.commit(call, Queues.always(Queues.first(queue, RangeRead.Content.VALUES)), read -> {
            KeyValue leader = Queues.found(read, 0);
            if (leader != null) {
                send(leader, read.revision());
            }
            watch(leader, read.revision());
        });
    }

    private void watch(@Nullable KeyValue leader, long after) {
        Selection selection =
                Selection.ofRange(leader == null ? queue : KeyRange.of(leader.key()), queues.node.caller(call));
        watch = queues.watch(call, selection, after, change -> changed(leader != null, change));
    }

    private void changed(boolean hadLeader, @Nullable Change change) {
        KeyValue now = change == null ? null : change.now();
        if (now == null) {
            stopWatching();
            findLeader();
            return;
        }
        send(now, now.modRevision());
        if (!hadLeader) {
            stopWatching();
            watch(now, now.modRevision());
        }
    }

    private void send(KeyValue leader, long revision) {
        call.send(LeaderResponse.newBuilder()
                .setHeader(queues.node.header(revision))
                .setKv(Keys.message(leader))
                .build());
    }

    private void stopWatching() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
