package io.balsa.port.etcd.support;

import io.balsa.etcd.proto.ResponseHeader;
import io.balsa.kv.Access;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.ResultSizes;
import io.balsa.node.WriteResult;
import io.balsa.port.admission.auth.AuthenticatedNode;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.raft.NodeId;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Submits the commands and queries of calls under the caller's identity, and turns refusals, unknown outcomes and denials into
 * etcd's errors. Owned by one event loop, on which all continuations run.
 */
public final class EtcdNode {
    private static final long RETRY_MILLIS = 250;

    private final Node node;
    private final NodeId self;
    private final ClusterIds ids;
    private final StoreSetup setup;

    /**
     * Creates the instance for one event loop.
     *
     * @param node this server's node, wrapped so that it forwards writes to the leader
     * @param clusterName returns the cluster's ID in Balsa
     * @param setup shared by the port's event loops
     */
    public EtcdNode(Node node, Supplier<String> clusterName, StoreSetup setup) {
        this.setup = setup;
        this.node = node;
        this.self = node.status().id();
        this.ids = new ClusterIds(clusterName);
    }

    public NodeStatus status() {
        return node.status();
    }

    public Access access() {
        return node.access();
    }

    public ClusterIds ids() {
        return ids;
    }

    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(ids.cluster())
                .setMemberId(ids.member(self))
                .setRevision(revision)
                .setRaftTerm(node.status().term())
                .build();
    }

    /** Returns the call's credential, or {@link Credential#ANONYMOUS} if that has expired. */
    public Credential caller(Call<?> call) {
        Credential credential = call.credential();
        return node.access().hasExpired(credential, System::currentTimeMillis) ? Credential.ANONYMOUS : credential;
    }

    /**
     * Returns the node with the permissions of {@code caller}, for work that outlives a call. Its callbacks run on the
     * Raft thread.
     */
    public Node as(Credential caller) {
        return new AuthenticatedNode(node, caller);
    }

    /**
     * Runs {@code next} once history is on and the revision is at least 1, which is normally at once. Fails the call if
     * the store cannot be put into that state.
     */
    public void whenReady(Call<?> call, Runnable next) {
        setup.noteClient();
        if (setup.isReady()) {
            next.run();
            return;
        }
        setup.prepare(call.timeoutMillis(), call.then(result -> {
            if (result instanceof WriteResult.Applied applied) {
                written(applied);
                next.run();
            } else {
                call.fail(
                        result instanceof WriteResult.NotApplied refused ? error(refused.reason()) : Errors.NO_LEADER);
            }
        }));
    }

    /**
     * Returns the newest revision that this port has reported for a write. A follower may not have applied it yet, but
     * its reads must not show an older one.
     */
    public long writtenRevision() {
        return setup.writtenRevision.get();
    }

    /** Records the revision of a write that did not go through {@link #write}, for {@link #writtenRevision}. */
    public void written(WriteResult.Applied applied) {
        setup.writtenRevision.accumulateAndGet(applied.outcome().revision(), Math::max);
    }

    /**
     * Replicates a command and passes its result to {@code next}. Fails the call instead if the command is refused or
     * denied, or if its outcome is unknown. On a follower, the result may arrive before this server has applied the
     * command.
     */
    public void write(Call<?> call, Command command, Consumer<WriteResult.Applied> next) {
        as(caller(call))
                .write(CommandCodec.encode(command), call.timeoutMillis(), call.then(EtcdNode::heapBytes, result -> {
                    switch (result) {
                        case WriteResult.NotApplied refused -> call.fail(error(refused.reason()));
                        case WriteResult.Unknown _ -> call.fail(Errors.TIMEOUT);
                        case WriteResult.Applied(Outcome.Denied denied, var _, var _) ->
                            call.fail(denial(call, denied.authenticated()));
                        case WriteResult.Applied applied -> {
                            written(applied);
                            next.accept(applied);
                        }
                    }
                }));
    }

    /**
     * Runs a query on this server and passes its result to {@code next}. Fails the call instead if the query is refused
     * or denied.
     */
    public void read(Call<?> call, Query query, Consistency consistency, Consumer<QueryResult> next) {
        readAsServer(call, new Query.Authenticated(caller(call), query), consistency, next);
    }

    /** Like {@link #read}, but without the caller's identity. Check a cluster permission first. */
    public void readAsServer(Call<?> call, Query query, Consistency consistency, Consumer<QueryResult> next) {
        node.read(query, consistency, call.timeoutMillis(), call.then(EtcdNode::heapBytes, (ReadResult result) -> {
            if (!(result instanceof ReadResult.Served served)) {
                call.fail(error(((ReadResult.Refused) result).reason()));
            } else if (served.result() instanceof QueryResult.Denied denied) {
                call.fail(denial(call, denied.authenticated()));
            } else {
                next.accept(served.result());
            }
        }));
    }

    /**
     * Waits until this server has applied everything that was committed before the call. It needs no credentials.
     *
     * @param next receives null on success, or the reason why no majority could be reached
     */
    public void awaitQuorum(Call<?> call, Consumer<@Nullable RpcError> next) {
        barrier(
                call,
                result -> next.accept(result instanceof ReadResult.Refused refused ? error(refused.reason()) : null));
    }

    /** Runs {@code next} once this server has applied all committed changes, or fails the call if no majority is reached. */
    public void whenCurrent(Call<?> call, Runnable next) {
        awaitQuorum(call, refusal -> {
            if (refusal == null) {
                next.run();
            } else {
                call.fail(refusal);
            }
        });
    }

    /**
     * Turns history on if necessary, and reads the current revision linearizably, retrying until it succeeds. It needs
     * no credentials.
     *
     * @param call the call to serve; it is failed only if a member runs a release that is too old for the etcd API
     * @param next receives the {@link ReadResult.Served#arrivalRevision}, unless the call has closed
     */
    public void awaitRevision(Call<?> call, LongConsumer next) {
        setup.noteClient();
        Runnable retry = () -> call.after(RETRY_MILLIS, () -> awaitRevision(call, next));
        Runnable read = () -> barrier(call, result -> {
            if (!(result instanceof ReadResult.Served served)) {
                retry.run();
            } else if (call.isOpen()) {
                next.accept(served.arrivalRevision());
            }
        });
        if (!call.isOpen()) {
            return;
        }
        if (setup.isReady()) {
            read.run();
            return;
        }
        setup.prepare(call.timeoutMillis(), call.then(result -> {
            if (result instanceof WriteResult.Applied applied) {
                written(applied);
                read.run();
            } else {
                retry.run();
            }
        }));
    }

    private void barrier(Call<?> call, Consumer<ReadResult> next) {
        node.read(Query.barrier(), Consistency.LINEARIZABLE, call.timeoutMillis(), call.then(next));
    }

    /**
     * Runs {@code next} if a majority confirms that the caller has the cluster permission, and fails the call if not.
     * The permission {@code NOTHING} admits any valid user.
     */
    public void require(Call<?> call, Role.ClusterPermission permission, Runnable next) {
        read(call, new Query.CheckPermission(permission), Consistency.LINEARIZABLE, result -> next.run());
    }

    /**
     * Like {@link #require}, but trusts the local state if it grants the permission, so that diagnostics work without a
     * leader.
     */
    public void requireLocally(Call<?> call, Role.ClusterPermission permission, Runnable next) {
        if (node.access().isPermitted(caller(call), permission)) {
            next.run();
        } else {
            require(call, permission, next);
        }
    }

    /**
     * Returns the error for a denied request. On {@link Errors#INVALID_TOKEN}, clients authenticate again.
     *
     * @param known whether the caller is a valid user
     */
    public static RpcError denial(Call<?> call, boolean known) {
        return switch (call.credential().kind) {
            case TOKEN -> known ? Errors.PERMISSION_DENIED : Errors.INVALID_TOKEN;
            case NOTHING -> Errors.NO_CREDENTIALS;
            case CERTIFICATE, SERVER -> Errors.PERMISSION_DENIED;
        };
    }

    /** Returns the error for a request that the node did not apply. */
    public static RpcError error(Refusal reason) {
        return switch (reason) {
            case NOT_LEADER, NO_LEADER, TRANSFERRING -> Errors.NO_LEADER;
            case BUSY -> Errors.TOO_MANY_REQUESTS;
            case SPACE_QUOTA -> Errors.NO_SPACE;
            case NOT_KNOWN_TO_ALL -> Errors.NOT_CAPABLE;
            case TIMEOUT -> Errors.TIMEOUT;
            case STOPPING -> Errors.STOPPED;
        };
    }

    private static long heapBytes(WriteResult result) {
        return result instanceof WriteResult.Applied applied ? ResultSizes.of(applied.outcome()) : 0;
    }

    private static long heapBytes(ReadResult result) {
        return result instanceof ReadResult.Served served ? ResultSizes.of(served.result()) : 0;
    }
}
