package io.balsa.port.etcd.lock;

import io.balsa.kv.Change;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.RangeRead;
import io.balsa.port.watch.Selection;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves one Observe call of etcd's election API. It sends the current leader, each new value that the leader
 * proclaims, and each later leader. Values are not kept in memory after they are sent.
 */
final class Observation {
    private final Steps steps;
    private final KeyRange queue;
    private final ObjLongConsumer<KeyValue> send;

    /** @param send receives the leader's key and the revision for the header */
    Observation(Steps steps, KeyRange queue, ObjLongConsumer<KeyValue> send) {
        this.steps = steps;
        this.queue = queue;
        this.send = send;
    }

    void findLeader() {
        steps.commit(Queues.always(Queues.first(queue, RangeRead.Content.VALUES)), read -> {
            KeyValue leader = Queues.found(read, 0);
            if (leader != null) {
                send.accept(leader, read.revision());
            }
            watch(leader, read.revision());
        });
    }

    private void watch(@Nullable KeyValue leader, long after) {
        boolean hasLeader = leader != null;
        KeyRange range = leader == null ? queue : KeyRange.of(leader.key());
        steps.watch(caller -> Selection.ofRange(range, caller), after, change -> changed(hasLeader, change));
    }

    private void changed(boolean hadLeader, @Nullable Change change) {
        KeyValue now = change == null ? null : change.current();
        if (now == null) {
            findLeader();
            return;
        }
        send.accept(now, now.modRevision());
        if (!hadLeader) {
            watch(now, now.modRevision());
        }
    }
}
