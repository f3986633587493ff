package io.balsa.port.etcd.auth;

import io.balsa.etcd.proto.AuthChangeResponse;
import io.balsa.etcd.proto.AuthStatusResponse;
import io.balsa.etcd.proto.AuthenticateRequest;
import io.balsa.etcd.proto.AuthenticateResponse;
import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome.AccessChanged.Result;
import io.balsa.kv.Password;
import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.Sessions;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Authenticates users, and turns authentication on and off. Each of a user's Balsa tokens also serves as a password. */
public final class AuthService implements Service {
    private final EtcdNode node;
    private final AccessCalls calls;
    private final Passwords passwords;
    private final Sessions sessions;
    private final Budgets budgets;

    public AuthService(EtcdNode node, Passwords passwords, Sessions sessions, Budgets budgets) {
        this.node = node;
        this.calls = new AccessCalls(node);
        this.passwords = passwords;
        this.sessions = sessions;
        this.budgets = budgets;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.AUTHENTICATE, this::authenticate);
        handlers.unary(Methods.AUTH_ENABLE, (request, call) -> enable(call));
        handlers.unary(
                Methods.AUTH_DISABLE,
                (request, call) -> calls.change(
                        call, "off", new AccessCommand.SetAuthEnabled(false, Credential.ANONYMOUS), Map.of()));
        handlers.unary(
                Methods.AUTH_STATUS,
                (request, call) -> node.whenCurrent(
                        call,
                        () -> call.reply(AuthStatusResponse.newBuilder()
                                .setHeader(calls.header())
                                .setEnabled(node.access().isAuthEnabled())
                                .setAuthRevision(1)
                                .build())));
    }

    private void enable(Call<AuthChangeResponse> call) {
        call.auditTarget(() -> "on");
        calls.asOperator(call, () -> {
            if (node.access().isAuthEnabled()) {
                calls.replyUnchanged(call);
                return;
            }
            int epoch = 1 + ThreadLocalRandom.current().nextInt(Access.SESSION_EPOCH_MAX);
            calls.write(
                    call,
                    new AccessEdit.EnableWithoutOperator(epoch),
                    Map.of(Result.NO_SUCH_USER, Errors.NO_ROOT_USER, Result.NO_SUCH_ROLE, Errors.NO_ROOT_ROLE));
        });
    }

    /**
     * Handles {@code Auth.Authenticate}. A password that is valid in this server's local state is accepted even without
     * a quorum, because clients give up their watches when this call fails. This is safe because every later request is
     * authorized separately.
     */
    private void authenticate(AuthenticateRequest request, Call<AuthenticateResponse> call) {
        node.awaitQuorum(call, refusal -> {
            Access access = node.access();
            if (!access.isAuthEnabled()) {
                throw new RpcException(refusal == null ? Errors.AUTHENTICATION_OFF : refusal);
            }
            String user = request.getName();
            String text = request.getPassword();
            Password stored = access.passwordOf(user);
            // An unknown name may be a token in the wrong field, which must not be logged.
            String target = access.users().containsKey(user) ? user : "unknown user";
            call.auditTarget(() -> target);
            if (isValid(user, text.strip())) {
                // A Balsa token is returned as it is, so it stays valid for as long as on the native port.
                respond(call, text.strip(), refusal);
            } else if (stored == null || text.isEmpty() || text.length() > Passwords.CHARS_MAX) {
                respond(call, null, refusal);
            } else {
                checkPassword(call, user, text, stored, refusal);
            }
        });
    }

    private void checkPassword(
            Call<AuthenticateResponse> call, String user, String text, Password stored, @Nullable RpcError noQuorum) {
        CompletableFuture<byte[]> attempt = passwords.attempt(call.address(), user, text, stored);
        // A waiting call keeps its request in memory.
        if (!attempt.isDone() && budgets.isRequestMemoryScarce()) {
            throw new RpcException(Errors.TOO_MANY_REQUESTS);
        }
        var _ = attempt.handle((secret, overload) -> Optional.ofNullable(secret))
                .thenAccept(call.then(result -> {
                    byte[] secret = result.orElseThrow(() -> new RpcException(Errors.TOO_MANY_REQUESTS));
                    respond(call, sessions.issue(user, secret), noQuorum);
                }));
    }

    private boolean isValid(String user, String token) {
        Access access = node.access();
        Credential credential = Tokens.credential(token);
        return !access.hasExpired(credential, System::currentTimeMillis) && user.equals(access.userOf(credential));
    }

    /** Responds with the token, or with an error if it is null. */
    private void respond(Call<AuthenticateResponse> call, @Nullable String token, @Nullable RpcError noQuorum) {
        if (token == null) {
            throw new RpcException(noQuorum == null ? Errors.AUTHENTICATION_FAILED : noQuorum);
        }
        call.reply(AuthenticateResponse.newBuilder()
                .setHeader(calls.header())
                .setToken(token)
                .build());
    }
}
