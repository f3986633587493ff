package io.balsa.port.etcd.auth;

import io.balsa.etcd.proto.AuthChangeResponse;
import io.balsa.etcd.proto.ResponseHeader;
import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.Outcome.AccessChanged.Result;
import io.balsa.kv.Role;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.EtcdNode;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the methods of the Auth service share: validation, permission checks and etcd's errors for the results of commands. */
final class AccessCalls {
    private final EtcdNode node;

    AccessCalls(EtcdNode node) {
        this.node = node;
    }

    /** Returns a user or role name, or throws {@link RpcException} if it is invalid. */
    static String name(String text) {
        if (!Role.isValidName(text)) {
            throw invalid(Role.NAME_RULE);
        }
        return text;
    }

    /** Like {@link #name}, but also rejects the name of the built-in user and role, which means nothing special in etcd. */
    static String unreservedName(String text) {
        if (text.equals(Role.OPERATOR)) {
            throw invalid("the name 'operator' is reserved for Balsa's built-in administrator; choose another name");
        }
        return name(text);
    }

    static RpcException invalid(String reason) {
        return new RpcException(StatusCode.INVALID_ARGUMENT.error("balsa: " + reason));
    }

    ResponseHeader header() {
        return node.header(node.status().state().revision());
    }

    /** Runs {@code next} if a majority confirms that the caller may operate the cluster, as on the native port. */
    void asOperator(Call<?> call, Runnable next) {
        node.require(call, Role.ClusterPermission.OPERATE, next);
    }

    /** Passes on the current users and roles if the caller is an operator, or if {@code isOwn} accepts the caller's user name. */
    void read(Call<?> call, Predicate<String> isOwn, Consumer<Access> next) {
        node.require(call, Role.ClusterPermission.NOTHING, () -> {
            Access access = node.access();
            Credential caller = node.caller(call);
            String user = access.userOf(caller);
            if (!access.isPermitted(caller, Role.ClusterPermission.OPERATE) && (user == null || !isOwn.test(user))) {
                throw new RpcException(EtcdNode.denial(call, user != null));
            }
            next.accept(access);
        });
    }

    /** Authorizes and applies a command. {@code target} is for the audit log; {@code errors} is as for {@link #write}. */
    void change(Call<AuthChangeResponse> call, String target, AccessCommand command, Map<Result, RpcError> errors) {
        call.auditTarget(() -> target);
        asOperator(call, () -> write(call, command, errors));
    }

    /** Applies a command. {@code errors} has those that are particular to the method; otherwise {@code NOTHING} is a success. */
    void write(Call<AuthChangeResponse> call, AccessCommand command, Map<Result, RpcError> errors) {
        node.write(call, command, applied -> {
            Result result = ((Outcome.AccessChanged) applied.outcome()).result();
            RpcError error = errors.containsKey(result) ? errors.get(result) : error(result);
            if (error != null) {
                throw new RpcException(error);
            }
            call.reply(AuthChangeResponse.newBuilder()
                    .setHeader(node.header(applied.outcome().revision()))
                    .build());
        });
    }

    /** Reports success without a write, because the requested state is already in effect. */
    void replyUnchanged(Call<AuthChangeResponse> call) {
        call.reply(AuthChangeResponse.newBuilder().setHeader(header()).build());
    }

    private static @Nullable RpcError error(Result result) {
        return switch (result) {
            case CREATED, REPLACED, DELETED, NOTHING -> null;
            case NO_SUCH_USER -> Errors.USER_NOT_FOUND;
            case NO_SUCH_ROLE -> Errors.ROLE_NOT_FOUND;
            case OPERATOR_STAYS, IN_USE, REVOKED -> Errors.INVALID_AUTH_MANAGEMENT;
            case FULL ->
                StatusCode.FAILED_PRECONDITION.error("balsa: there can be at most " + AccessCommand.USERS_MAX
                        + " users, " + AccessCommand.ROLES_MAX + " roles, " + AccessCommand.ROLES_PER_USER_MAX
                        + " roles per user and " + Role.GRANTS_MAX + " permissions per role");
        };
    }
}
