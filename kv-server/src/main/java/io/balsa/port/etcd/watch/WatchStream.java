package io.balsa.port.etcd.watch;

import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.kv.Credential;
import io.balsa.port.admission.Budgets;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.RequestStream;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.watch.Selection;
import io.balsa.port.watch.WatchLoop;
import io.balsa.port.watch.Watches;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One Watch call, which carries any number of watches. It answers requests in their order. */
final class WatchStream implements RequestStream<WatchRequest> {
    /** The ID of a response that belongs to no watch, or to all. */
    private static final long NO_WATCH = -1;

    /**
     * The delay before a stream is failed because the server has too many watches. It keeps clients that reconnect
     * immediately from spinning.
     */
    private static final long FULL_DELAY_MILLIS = 1_000;

    final Budgets budgets;
    final LargeRevisionQueue queue;
    final WatchLoop loop;
    final Call<WatchResponse> call;

    private final EtcdNode node;
    private final RequestOrder order;
    private final boolean openedWithoutAuthentication;
    private final Map<Long, StreamWatcher> watchers = new LinkedHashMap<>();
    private long nextId;

    /** The least revision that the pending progress response must report; 0 if none was requested. */
    private long progressFrom;

    WatchStream(
            EtcdNode node,
            WatchLoop loop,
            Budgets budgets,
            LargeRevisionQueue queue,
            RequestOrder order,
            Call<WatchResponse> call) {
        this.node = node;
        this.loop = loop;
        this.budgets = budgets;
        this.queue = queue;
        this.order = order;
        this.openedWithoutAuthentication = !node.access().isAuthEnabled();
        this.call = call;
    }

    @Override
    public void onRequest(WatchRequest request) {
        if (request.hasCreateRequest()) {
            WatchOptions options = WatchOptions.of(request.getCreateRequest());
            RequestOrder.Slot slot = order.add();
            node.awaitRevision(call, revision -> slot.complete(() -> create(options, revision)));
        } else if (request.hasCancelRequest()) {
            long id = request.getCancelRequest().getWatchId();
            order.run(() -> onCancelRequest(id));
        } else if (request.hasProgressRequest()) {
            order.run(this::onProgressRequest);
        }
    }

    private void onCancelRequest(long id) {
        StreamWatcher watcher = watchers.get(id);
        if (watcher != null) {
            // The node's status may be older than what the watch has already reported.
            cancel(watcher, response(id, Math.max(knownRevision(), watcher.sentRevision())));
        }
    }

    private void onProgressRequest() {
        if (!watchers.isEmpty()) {
            progressFrom = Math.max(1, node.writtenRevision());
            respondToProgressRequest();
        }
    }

    /** Creates a watch and responds to the request, unless the whole stream has to end. */
    private void create(WatchOptions options, long revision) {
        Selection selection = Selection.ofRange(options.range(), node.caller(call));
        call.auditTarget(() -> new String(options.range().start(), StandardCharsets.UTF_8));
        if (!selection.isAllowed(node.access())) {
            if (!endIfAuthenticationBegan()) {
                reject(revision, auditDenial());
            }
        } else if (options.emptyRange()) {
            reject(revision, "mvcc: watcher range is empty");
        } else if (options.id() != 0 && watchers.containsKey(options.id())) {
            reject(revision, "mvcc: duplicate watch ID provided on the WatchStream");
        } else {
            long id = options.id() != 0 ? options.id() : unusedId();
            StreamWatcher watcher = new StreamWatcher(this, id, options, selection, revision);
            if (!watcher.open(revision)) {
                rejectAsFull(revision);
                return;
            }
            watchers.put(id, watcher);
            call.send(response(id, revision).setCreated(true).build());
        }
    }

    /**
     * Handles a new watch that would exceed the server's limit on watches. Normally this ends the whole stream,
     * because clients reopen a stream but do not retry a rejected watch. If this stream has at least
     * half of the allowed watches, it rejects only the new watch.
     */
    private void rejectAsFull(long revision) {
        String reason = "a server can have at most " + Watches.WATCHES_MAX + " watches";
        budgets.refusals().warn("refused an etcd watch: " + reason, "spread the clients over all servers");
        if (watchers.size() < Watches.WATCHES_MAX / 2) {
            call.after(FULL_DELAY_MILLIS, () -> call.fail(StatusCode.UNAVAILABLE.error("balsa: " + reason)));
            order.close();
            return;
        }
        reject(revision, "balsa: " + reason);
    }

    /**
     * Ends an anonymous stream that was opened before authentication was turned on, and returns whether it did. The
     * client then authenticates with its password, reopens the stream and resumes its watches.
     */
    boolean endIfAuthenticationBegan() {
        boolean began = openedWithoutAuthentication && call.credential().equals(Credential.ANONYMOUS);
        if (began) {
            call.fail(StatusCode.UNAVAILABLE.error("balsa: authentication has been turned on; open a new stream"));
        }
        return began;
    }

    private long unusedId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void reject(long revision, String reason) {
        call.send(response(NO_WATCH, revision)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    /**
     * Audits a denied watch and returns its cancel reason, in the form by which etcd's Go client recognizes an expired
     * token.
     */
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

    /**
     * Answers a pending progress request once all watches of the stream have reached the same revision. The response
     * carries a single revision, and a client that reconnects resumes every watch after that revision.
     */
    void respondToProgressRequest() {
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
        order.close();
        watchers.values().forEach(StreamWatcher::close);
        watchers.clear();
    }
}
