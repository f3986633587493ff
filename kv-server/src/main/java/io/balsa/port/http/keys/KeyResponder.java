package io.balsa.port.http.keys;

import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.support.EntityTags;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.SingleWrite;
import org.jspecify.annotations.Nullable;

/** Sends the response to a put or delete of one key. */
class KeyResponder extends SingleWrite {
    /** Requests the previous value in the response. */
    static final Parameter PREV = new Parameter("prev");

    private long keptLease;

    KeyResponder(NodeGateway gateway, Exchange exchange, KeyWrite write) {
        super(gateway, exchange, write);
    }

    @Override
    public void accept(WriteResult reply) {
        if (reply instanceof WriteResult.Applied applied && applied.outcome() instanceof Outcome.Transacted done) {
            keptLease = LeaseKeepingPut.lease(done);
            super.accept(new WriteResult.Applied(LeaseKeepingPut.outcome(done), applied.index(), applied.term()));
        } else {
            super.accept(reply);
        }
    }

    @Override
    protected void succeeded(WriteResult.Applied applied) {
        JsonBuffer json = exchange.response().json();
        json.beginObject();
        write.fields(json, applied.outcome());
        if (applied.outcome() instanceof Outcome.Written written) {
            exchange.response().header(Headers.ETAG, EntityTags.ofJson(written.modRevision()));
            if (keptLease != 0) {
                json.field("lease", keptLease);
            }
            previous(json, written.previous());
        } else if (applied.outcome() instanceof Outcome.Deleted deleted) {
            previous(json, deleted.previous());
        }
        json.endObject();
        exchange.response().send(write.status(applied.outcome()), json);
    }

    private void previous(JsonBuffer json, @Nullable KeyValue previous) {
        if (exchange.parameters().flag(PREV)) {
            KeyJson.nullable(json, "prev", previous);
        }
    }
}
