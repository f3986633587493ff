package io.balsa.api.auth;

import io.balsa.kv.Command;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Node;
import io.balsa.node.Refusal;
import io.balsa.node.WriteResult;
import java.util.function.Consumer;

/** Writes changes of users, roles and tokens in a form that the cluster supports. */
public final class AccessWrites {
    private AccessWrites() {}

    /** Writes {@code command}, or {@code fallback} if some member does not support its version. */
    public static void write(
            Node node, Command command, Command fallback, long timeoutMillis, Consumer<WriteResult> reply) {
        node.write(CommandCodec.encode(command), timeoutMillis, result -> {
            if (result instanceof WriteResult.NotApplied refused
                    && refused.reason() == Refusal.NOT_KNOWN_TO_ALL
                    && fallback.version() < command.version()) {
                node.write(CommandCodec.encode(fallback), timeoutMillis, reply);
            } else {
                reply.accept(result);
            }
        });
    }
}
