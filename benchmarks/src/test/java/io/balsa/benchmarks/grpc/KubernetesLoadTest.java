package io.balsa.benchmarks.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.balsa.cli.load.Completion;
import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.ResponseHeader;
import io.balsa.etcd.proto.ResponseOp;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.TxnResponse;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks the load's calls against scripted responses. */
final class KubernetesLoadTest implements Calls, Completion {
    private final KubernetesLoad load = new KubernetesLoad(this, 3);
    private final List<Call> calls = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();

    private record Call(MessageLite request, Consumer<MessageLite.Builder> respond) {}

    @Test
    void updateComparesTheLastKnownRevision() {
        load.update(1, this);
        RangeResponse.Builder current =
                RangeResponse.newBuilder().addKvs(KeyValue.newBuilder().setModRevision(40));
        respond(0, TxnResponse.newBuilder().addResponses(ResponseOp.newBuilder().setResponseRange(current)));
        load.update(1, this);
        respond(1, applied(50));
        load.update(1, this);
        assertThat(outcomes).containsExactly("conflict", "done");
        assertThat(calls)
                .extracting(call -> ((TxnRequest) call.request).getCompare(0).getModRevision())
                .containsExactly(0L, 40L, 50L);
    }

    @Test
    void listContinuesAfterTheLastKeyAtTheRevisionOfItsFirstPage() {
        load.list(this);
        respond(0, page(10, "a").setMore(true));
        respond(1, page(11, "b").setMore(true));
        assertThat(outcomes).isEmpty();
        respond(2, page(12, "c"));
        assertThat(calls)
                .extracting(call -> (RangeRequest) call.request)
                .extracting(range -> range.getKey().toStringUtf8() + "@" + range.getRevision())
                .containsExactly("/registry/pods/@0", "a\0@10", "b\0@10");
        load.list(this);
        respond(3, page(12, "a"));
        assertThat(outcomes).containsExactly("done", "the list has the wrong number of objects");
    }

    @Test
    void updateWaitsForAWatchThatIsTooFarBehind() {
        watchAndUpdate();
        assertThat(outcomes).isEmpty();
        respond(0, changed("previous"));
        assertThat(outcomes).containsExactly("done");
    }

    @Test
    void eventWithoutThePreviousValueFailsUpdates() {
        watchAndUpdate();
        respond(0, changed(""));
        assertThat(outcomes).containsExactly("watch: an event has no previous value");
    }

    @Test
    void canceledWatchFailsUpdates() {
        watchAndUpdate();
        respond(0, WatchResponse.newBuilder().setCanceled(true));
        assertThat(outcomes).containsExactly("watch: canceled by the server");
    }

    /** Starts a watch at revision 10, and applies an update one revision beyond the allowed lag. */
    private void watchAndUpdate() {
        CompletableFuture<Void> created = new CompletableFuture<>();
        load.watch(created);
        assertThat(((WatchRequest) calls.get(0).request).getCreateRequest().getPrevKv())
                .isTrue();
        respond(0, WatchResponse.newBuilder().setCreated(true).setHeader(header(10)));
        assertThat(created).isCompleted();
        load.update(0, this);
        respond(1, applied(11 + KubernetesLoad.WATCH_LAG_REVISIONS_MAX));
    }

    private static WatchResponse.Builder changed(String previous) {
        return WatchResponse.newBuilder()
                .addEvents(Event.newBuilder()
                        .setKv(KeyValue.newBuilder().setModRevision(11))
                        .setPrevKv(KeyValue.newBuilder().setValue(ByteString.copyFromUtf8(previous))));
    }

    private static TxnResponse.Builder applied(long revision) {
        return TxnResponse.newBuilder().setSucceeded(true).setHeader(header(revision));
    }

    private static RangeResponse.Builder page(long revision, String key) {
        return RangeResponse.newBuilder()
                .setHeader(header(revision))
                .addKvs(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)));
    }

    private static ResponseHeader.Builder header(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision);
    }

    private void respond(int call, MessageLite.Builder response) {
        calls.get(call).respond.accept(response);
    }

    @Override
    public <T> void unary(
            String method, MessageLite request, Parser<T> parser, Consumer<T> onResponse, Consumer<String> onFailure) {
        stream(method, request, parser, onResponse, onFailure);
    }

    @Override
    public <T> void stream(
            String method, MessageLite request, Parser<T> parser, Consumer<T> onResponse, Consumer<String> onFailure) {
        calls.add(new Call(request, response -> {
            try {
                onResponse.accept(parser.parseFrom(response.build().toByteString()));
            } catch (InvalidProtocolBufferException malformed) {
                throw new AssertionError(malformed);
            }
        }));
    }

    @Override
    public void done() {
        outcomes.add("done");
    }

    @Override
    public void conflict() {
        outcomes.add("conflict");
    }

    @Override
    public void failed(String reason) {
        outcomes.add(reason);
    }
}
