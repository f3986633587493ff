package io.balsa.etcd.watch;

import com.google.protobuf.ByteString;
import io.balsa.admission.ResponseMemory;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.etcd.rpc.Call;
import io.balsa.etcd.rpc.RequestStream;
import io.balsa.etcd.rpc.RpcError;
import io.balsa.etcd.support.EtcdNode;
import io.balsa.etcd.support.Keys;
import io.balsa.kv.KeyRange;
import io.balsa.watch.Selection;
import io.balsa.watch.WatchLoop;
import io.balsa.watch.Watches;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One Watch call, which carries any number of watches. It answers requests in their order. */
final class WatchStream implements RequestStream<WatchRequest> {
    /** The ID of a response that belongs to no watch, or to all. */
    private static final long NO_WATCH = -1;

    final ResponseMemory memory;
    final Call<WatchResponse> call;

    private final EtcdNode node;
    private final WatchLoop loop;
    private final Map<Long, StreamWatcher> watchers = new LinkedHashMap<>();
    private long nextId;

    /** The least revision that the pending progress response must report; 0 if none was requested. */
    private long progressFrom;

    WatchStream(EtcdNode node, WatchLoop loop, ResponseMemory memory, Call<WatchResponse> call) {
        this.node = node;
        this.loop = loop;
        this.memory = memory;
        this.call = call;
    }

    @Override
    public void onRequest(WatchRequest request) {
        if (request.hasCreateRequest()) {
            call.pause();
            node.whenReady(
                    call,
                    () -> node.currentRevision(call, revision -> {
                        if (call.isOpen()) {
                            create(request.getCreateRequest(), revision);
                            call.resume();
                        }
                    }));
        } else if (request.hasCancelRequest()) {
            StreamWatcher watcher = watchers.get(request.getCancelRequest().getWatchId());
            if (watcher != null) {
                // The node's status may be older than what the watch has already reported.
                cancel(watcher, response(watcher.id, Math.max(knownRevision(), watcher.sentRevision())));
            }
        } else if (request.hasProgressRequest() && !watchers.isEmpty()) {
            progressFrom = Math.max(1, node.writtenRevision());
            answerProgressRequest();
        }
    }

    private void create(WatchCreateRequest request, long revision) {
        ByteString key = request.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : request.getKey();
        KeyRange range = Keys.range(key, request.getRangeEnd());
        Selection selection = Selection.ofRange(range, node.caller(call));
        call.auditTarget(key::toStringUtf8);
        if (!selection.isAllowed(node.access())) {
            refuse(revision, auditDenial());
        } else if (range.end() != null && Arrays.compareUnsigned(range.start(), range.end()) >= 0) {
            refuse(revision, "mvcc: watcher range is empty");
        } else if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
            refuse(revision, "mvcc: duplicate watch ID provided on the WatchStream");
        } else {
            long id = request.getWatchId() != 0 ? request.getWatchId() : unusedId();
            StreamWatcher watcher = new StreamWatcher(this, id, request, revision);
            if (watcher.open(loop, selection, revision)) {
                watchers.put(id, watcher);
                call.send(response(id, revision).setCreated(true).build());
            } else {
                refuse(revision, "balsa: a server can have at most " + Watches.WATCHES_MAX + " watches");
            }
        }
    }

    private long unusedId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void refuse(long revision, String reason) {
        call.send(response(NO_WATCH, revision)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    /** Returns the cancel reason, in the form by which etcd's Go client recognizes an expired token. */
    String auditDenial() {
        RpcError denial = EtcdNode.denial(call, node.access().userOf(node.caller(call)) != null);
        call.auditDenial(denial);
        String code = switch (denial.code()) {
            case UNAUTHENTICATED -> "Unauthenticated";
            case INVALID_ARGUMENT -> "InvalidArgument";
            default -> "PermissionDenied";
        };
        return "rpc error: code = " + code + " desc = " + denial.message();
    }

    WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(node.header(revision)).setWatchId(id);
    }

    long knownRevision() {
        return Math.max(node.writtenRevision(), node.status().state().revision());
    }

    void cancel(StreamWatcher watcher, WatchResponse.Builder last) {
        watchers.remove(watcher.id);
        watcher.close();
        call.send(last.setCanceled(true).build());
    }

    /** Clients resume all watches of the stream after the reported revision, so every one must be exactly there. */
    void answerProgressRequest() {
        if (progressFrom == 0 || watchers.isEmpty() || !call.isWritable()) {
            return;
        }
        long revision = watchers.values().iterator().next().sentRevision();
        if (revision >= progressFrom
                && watchers.values().stream().allMatch(watcher -> watcher.sentRevision() == revision)) {
            progressFrom = 0;
            call.send(response(NO_WATCH, revision).build());
        }
    }

    void notifyIdleWatches() {
        List.copyOf(watchers.values()).forEach(StreamWatcher::notifyIfIdle);
    }

    void proceed() {
        List.copyOf(watchers.values()).forEach(StreamWatcher::proceed);
    }

    void close() {
        watchers.values().forEach(StreamWatcher::close);
        watchers.clear();
    }
}
