package io.balsa.port.etcd.support;

import io.balsa.kv.Credential;
import io.balsa.kv.Role;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.ServerState;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads the {@link ServerState} from the node. Thread-safe. */
public final class NodeState implements ServerState {
    private final EtcdNode node;
    private final Sessions sessions;
    private final BooleanSupplier isRemoved;

    public NodeState(EtcdNode node, Sessions sessions, BooleanSupplier isRemoved) {
        this.sessions = sessions;
        this.node = node;
        this.isRemoved = isRemoved;
    }

    @Override
    public @Nullable String userOf(Credential credential) {
        return node.access().userOf(credential);
    }

    @Override
    public @Nullable Credential sessionOf(String token, boolean acceptsExpired) {
        return sessions.use(token, acceptsExpired);
    }

    @Override
    public boolean accepts(Call<?> call) {
        return !node.access().isAuthEnabled() || userOf(node.caller(call)) != null;
    }

    @Override
    public void authenticate(Call<?> call, Runnable next) {
        node.require(call, Role.ClusterPermission.NOTHING, next);
    }

    @Override
    public boolean hasLeader() {
        return node.status().leader() != null;
    }

    @Override
    public boolean isRemoved() {
        return isRemoved.getAsBoolean();
    }
}
