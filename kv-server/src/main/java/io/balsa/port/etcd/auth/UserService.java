package io.balsa.port.etcd.auth;

import io.balsa.etcd.proto.AuthChangeResponse;
import io.balsa.etcd.proto.AuthUserAddRequest;
import io.balsa.etcd.proto.AuthUserChangePasswordRequest;
import io.balsa.etcd.proto.AuthUserGetResponse;
import io.balsa.etcd.proto.AuthUserListResponse;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Outcome.AccessChanged.Result;
import io.balsa.kv.Password;
import io.balsa.kv.Role;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.EtcdNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The methods of the Auth service that manage users. */
public final class UserService implements Service {
    private static final RpcError OPERATOR_IN_USE = StatusCode.FAILED_PRECONDITION.error(
            "balsa: the built-in user 'operator' can be deleted only if it has no tokens and the user 'root' is an administrator");

    private final EtcdNode node;
    private final AccessCalls calls;
    private final Passwords passwords;

    public UserService(EtcdNode node, Passwords passwords) {
        this.node = node;
        this.calls = new AccessCalls(node);
        this.passwords = passwords;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.USER_ADD, this::add);
        handlers.unary(Methods.USER_CHANGE_PASSWORD, this::changePassword);
        handlers.unary(Methods.USER_GET, (request, call) -> get(AccessCalls.name(request.getName()), call));
        handlers.unary(
                Methods.USER_LIST,
                (request, call) -> calls.asOperator(
                        call,
                        () -> call.reply(AuthUserListResponse.newBuilder()
                                .setHeader(calls.header())
                                .addAllUsers(node.access().users().keySet())
                                .build())));
        handlers.unary(Methods.USER_DELETE, (request, call) -> delete(AccessCalls.name(request.getName()), call));
        handlers.unary(
                Methods.USER_GRANT_ROLE, (request, call) -> setRole(request.getUser(), request.getRole(), true, call));
        handlers.unary(
                Methods.USER_REVOKE_ROLE,
                (request, call) -> setRole(request.getName(), request.getRole(), false, call));
    }

    private void add(AuthUserAddRequest request, Call<AuthChangeResponse> call) {
        String name = AccessCalls.unreservedName(request.getName());
        String text = request.getOptions().getNoPassword()
                ? ""
                : password(request.getPassword(), request.getHashedPassword());
        call.auditTarget(() -> name);
        calls.asOperator(call, () -> {
            if (node.access().users().containsKey(name)) {
                throw new RpcException(Errors.USER_EXISTS);
            }
            hash(
                    text,
                    null,
                    call,
                    password -> calls.write(
                            call, new AccessEdit.AddUser(name, password), Map.of(Result.NOTHING, Errors.USER_EXISTS)));
        });
    }

    private void changePassword(AuthUserChangePasswordRequest request, Call<AuthChangeResponse> call) {
        String name = AccessCalls.unreservedName(request.getName());
        String text = password(request.getPassword(), request.getHashedPassword());
        call.auditTarget(() -> name);
        calls.asOperator(call, () -> {
            Password current = node.access().passwordOf(name);
            hash(text, current, call, password -> {
                if (password != null && password.equals(current)) {
                    calls.replyUnchanged(call);
                } else {
                    calls.write(call, new AccessEdit.SetPassword(name, password), Map.of());
                }
            });
        });
    }

    private static String password(String text, String hashed) {
        if (!hashed.isEmpty()) {
            throw AccessCalls.invalid("hashedPassword is not supported; send the password itself");
        }
        if (text.length() > Passwords.CHARS_MAX) {
            throw AccessCalls.invalid("a password can have at most " + Passwords.CHARS_MAX + " characters");
        }
        return text;
    }

    /** An empty text means no password. */
    private void hash(String text, @Nullable Password current, Call<?> call, Consumer<@Nullable Password> next) {
        if (text.isEmpty()) {
            next.accept(null);
        } else {
            CompletableFuture<Password> hashed = passwords.create(call.address(), text, current);
            // A full queue takes minutes. An abandoned change would delay the others, and could undo a newer one.
            call.onClose(() -> hashed.cancel(false));
            var _ = hashed.handle((password, cancelled) -> Optional.ofNullable(password))
                    .thenAccept(call.then(password -> password.ifPresent(next)));
        }
    }

    private void get(String name, Call<AuthUserGetResponse> call) {
        calls.read(call, name::equals, access -> {
            List<String> roles = access.users().get(name);
            if (roles == null) {
                throw new RpcException(Errors.USER_NOT_FOUND);
            }
            call.reply(AuthUserGetResponse.newBuilder()
                    .setHeader(calls.header())
                    .addAllRoles(new TreeSet<>(roles))
                    .build());
        });
    }

    private void delete(String name, Call<AuthChangeResponse> call) {
        call.auditTarget(() -> name);
        calls.asOperator(call, () -> {
            if (name.equals(AccessEdit.ROOT) && node.access().isAuthEnabled()) {
                throw new RpcException(Errors.INVALID_AUTH_MANAGEMENT);
            }
            if (!node.access().users().containsKey(name)) {
                throw new RpcException(Errors.USER_NOT_FOUND);
            }
            calls.write(
                    call,
                    name.equals(Role.OPERATOR) ? new AccessEdit.RemoveOperator() : new AccessCommand.DeleteUser(name),
                    Map.of(Result.NOTHING, Errors.USER_NOT_FOUND, Result.OPERATOR_STAYS, OPERATOR_IN_USE));
        });
    }

    private void setRole(String user, String role, boolean granted, Call<AuthChangeResponse> call) {
        AccessEdit edit = granted
                ? new AccessEdit.SetUserRole(AccessCalls.unreservedName(user), AccessCalls.unreservedName(role), true)
                : new AccessEdit.SetUserRole(AccessCalls.name(user), AccessCalls.name(role), false);
        calls.change(
                call,
                user + ", role " + role,
                edit,
                granted ? Map.of() : Map.of(Result.NOTHING, Errors.ROLE_NOT_GRANTED));
    }
}
