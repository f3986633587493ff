package io.balsa.benchmarks.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.benchmarks.load.Pods;
import io.balsa.cli.load.Completion;
import io.balsa.etcd.proto.Compare;
import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.RequestOp;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.TxnResponse;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Makes the calls with which kube-apiserver updates, lists and watches pods. Confined to the thread of its calls. */
final class KubernetesLoad {
    static final int PAGE_KEYS = 500;
    /** Updates wait while the watch is further behind, so that a server gains nothing by postponing its events. */
    static final int WATCH_LAG_REVISIONS_MAX = 1_000;

    private static final ByteString FIRST = ByteString.copyFromUtf8(Pods.PREFIX);
    private static final ByteString END = ByteString.copyFromUtf8(Pods.END);
    private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

    private final Calls calls;
    private final Pods pods = new Pods();
    /** The last known revision of each object, or 0. */
    private final long[] modRevisions;

    private final Queue<Delayed> delayed = new ArrayDeque<>();
    /** The revision that the watch has reached. Nothing is delayed before it starts. */
    private long watchedRevision = Long.MAX_VALUE;

    private @Nullable String watchFailure;

    private record Delayed(long revision, Completion completion) {}

    KubernetesLoad(Calls calls, int objects) {
        this.calls = calls;
        this.modRevisions = new long[objects];
    }

    /** Creates or replaces an object. After a conflict, the next update uses the revision that the server returned. */
    void update(int object, Completion completion) {
        ByteString key = ByteString.copyFromUtf8(Pods.key(object));
        ByteString value = UnsafeByteOperations.unsafeWrap(pods.next());
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(modRevisions[object]))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build();
        calls.unary(
                "KV/Txn",
                request,
                TxnResponse.parser(),
                response -> updated(object, response, completion),
                completion::failed);
    }

    private void updated(int object, TxnResponse response, Completion completion) {
        if (response.getSucceeded()) {
            long revision = response.getHeader().getRevision();
            modRevisions[object] = Math.max(modRevisions[object], revision);
            delayed.add(new Delayed(revision, completion));
            completeUpdates();
        } else {
            RangeResponse current = response.getResponses(0).getResponseRange();
            long revision = current.getKvsCount() == 0 ? 0 : current.getKvs(0).getModRevision();
            modRevisions[object] = Math.max(modRevisions[object], revision);
            completion.conflict();
        }
    }

    private void completeUpdates() {
        while (!delayed.isEmpty()) {
            if (watchFailure != null) {
                delayed.remove().completion.failed("watch: " + watchFailure);
            } else if (delayed.element().revision - WATCH_LAG_REVISIONS_MAX <= watchedRevision) {
                delayed.remove().completion.done();
            } else {
                return;
            }
        }
    }

    /** Reads all objects. The first page determines the revision of the others. */
    void list(Completion completion) {
        readPage(FIRST, 0, 0, completion);
    }

    private void readPage(ByteString from, long revision, long listedBefore, Completion completion) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(from)
                .setRangeEnd(END)
                .setLimit(PAGE_KEYS)
                .setRevision(revision)
                .build();
        calls.unary(
                "KV/Range",
                request,
                RangeResponse.parser(),
                page -> {
                    long listed = listedBefore + page.getKvsCount();
                    if (page.getMore() && page.getKvsCount() > 0) {
                        ByteString next =
                                page.getKvs(page.getKvsCount() - 1).getKey().concat(ZERO_BYTE);
                        readPage(next, revision == 0 ? page.getHeader().getRevision() : revision, listed, completion);
                    } else if (listed == modRevisions.length) {
                        completion.done();
                    } else {
                        completion.failed("the list has the wrong number of objects");
                    }
                },
                completion::failed);
    }

    /**
     * Watches all objects, which must exist, with their previous values. If the watch fails, all later updates fail.
     *
     * @param created completes when the server has created the watch
     */
    void watch(CompletableFuture<Void> created) {
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(FIRST)
                        .setRangeEnd(END)
                        .setPrevKv(true))
                .build();
        calls.stream(
                "Watch/Watch",
                request,
                WatchResponse.parser(),
                response -> watched(response, created),
                reason -> watchFailed(reason, created));
    }

    private void watched(WatchResponse response, CompletableFuture<Void> created) {
        if (response.getCanceled()) {
            watchFailed("canceled by the server", created);
        } else if (response.getCreated()) {
            watchedRevision = response.getHeader().getRevision();
            created.complete(null);
        }
        for (Event event : response.getEventsList()) {
            watchedRevision = event.getKv().getModRevision();
            if (event.getPrevKv().getValue().isEmpty()) {
                watchFailed("an event has no previous value", created);
            }
        }
        completeUpdates();
    }

    private void watchFailed(String reason, CompletableFuture<Void> created) {
        watchFailure = reason;
        created.completeExceptionally(new IllegalStateException(reason));
        completeUpdates();
    }
}
