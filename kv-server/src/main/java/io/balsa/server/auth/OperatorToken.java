package io.balsa.server.auth;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.kv.TokenDetails;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteResult;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.report.audit.AuditEntry;
import io.balsa.server.config.ServerConfig;
import io.balsa.tls.TokenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --auth} and {@code --operator-token} while this server is the leader. Without a token file, each
 * leader generates a token, and saves it before it proposes it, so that a crash cannot lose it. A token from the file is
 * assigned to the operator unless it was revoked, and replaces the earlier tokens of both options (ADR 53).
 */
public final class OperatorToken {
    /** The interval between calls of {@link #poll}. */
    public static final int INTERVAL_MILLIS = 200;

    public static final int RELOAD_MILLIS = 2_000;

    /** Logs a warning if the leader has not enabled authentication after this many intervals (10 s). */
    private static final int WARN_AFTER_INTERVALS = 50;

    /** The longest wait for a member to get the new token (5 min). Kubernetes updates a mounted Secret within two minutes. */
    private static final int REPLACE_INTERVALS_MAX = 1_500;

    private static final int TIMEOUT_MILLIS = 5_000;

    private static final String FILE_LABEL = "--operator-token";
    private static final String GENERATED_LABEL = "--auth";

    private final Node node;
    private final Executor worker;
    private final Consumer<AuditEntry> audit;
    private final @Nullable Path file;
    private final Path dataDirectory;
    private final boolean required;
    private final boolean derivesRaftKey;
    private final LongPredicate isInMembersFile;

    /** The token that this server has generated, kept until authentication is on. */
    private @Nullable GeneratedToken generated;

    private volatile Credential fromFile = Credential.ANONYMOUS;

    /**
     * A token from the token file that must be ignored, because it was revoked or belongs to another user. The
     * anonymous credential means that there is none.
     */
    private Credential unusable = Credential.ANONYMOUS;

    private boolean inFlight;
    private boolean wasTurnedOff;
    private int pendingIntervals;
    private long replacingIntervals;
    private String lastWarning = "";

    /**
     * Reads the token file that {@code access} names, if any.
     *
     * @param worker runs tasks that block
     * @param dataDirectory where a generated token is saved
     * @param derivesRaftKey whether the file also gives the Raft port its key
     * @param isInMembersFile returns whether a reachable member reports this {@link #createdMillis}
     * @throws IOException if the file is unusable
     */
    public OperatorToken(
            Node node,
            Executor worker,
            Consumer<AuditEntry> audit,
            ServerConfig.Access access,
            Path dataDirectory,
            boolean derivesRaftKey,
            LongPredicate isInMembersFile)
            throws IOException {
        this.node = node;
        this.worker = worker;
        this.dataDirectory = dataDirectory;
        this.audit = audit;
        this.file = access.operatorToken();
        this.required = access.authEnabled();
        this.derivesRaftKey = derivesRaftKey;
        this.isInMembersFile = isInMembersFile;
        if (file != null) {
            fromFile = Tokens.credential(TokenFile.read(file));
        }
    }

    /** Reads the token file again. Blocks. */
    public void reload() {
        try {
            if (file != null) {
                Credential current = Tokens.credential(TokenFile.read(file));
                synchronized (this) {
                    fromFile = current;
                }
            }
        } catch (IOException unreadable) {
            warn("cannot reload --operator-token: " + unreadable.getMessage());
        }
    }

    /** Returns the creation time of the file's token, which identifies it to other servers, or -1. Does not block. */
    public long createdMillis() {
        Access.Token own = node.access().tokens().get(fromFile);
        return own == null ? -1 : own.details().createdMillis();
    }

    /** Enables authentication, installs the file's token or revokes a replaced one, if this server is the leader. */
    public synchronized void poll() {
        Access access = node.access();
        report(access);
        replacingIntervals = replacedTokens(access).findAny().isPresent() ? replacingIntervals + 1 : 0;
        if (!inFlight
                && node.status().isLeader()
                && (isPending(access) || lacksFileToken(access) || tokenToRevoke(access) != null)) {
            inFlight = true;
            // After a restart the local state may not yet show that authentication was turned off.
            node.read(new Query.AccessSnapshot(), Consistency.LINEARIZABLE, TIMEOUT_MILLIS, this::decide);
        }
    }

    private boolean isPending(Access access) {
        return required && AuthenticationGuard.isPending(access);
    }

    private boolean hasFileToken() {
        return file != null && !fromFile.equals(unusable);
    }

    /**
     * Returns whether the token from the token file should be assigned to the operator user. Returns false if that user
     * has the maximum number of tokens, so that a command that would be rejected is not proposed repeatedly.
     */
    private boolean lacksFileToken(Access access) {
        if (!hasFileToken() || access.userOf(fromFile) != null) {
            return false;
        }
        if (!access.isAuthEnabled() && !access.users().containsKey(Role.OPERATOR)) {
            return false;
        }
        boolean full = access.tokens().values().stream()
                        .filter(token -> token.user().equals(Role.OPERATOR))
                        .count()
                >= AccessCommand.TOKENS_PER_USER_MAX;
        if (full) {
            warn("--operator-token is ignored: the operator has too many tokens; delete one with 'balsa token delete'");
        }
        return !full;
    }

    /**
     * Returns a replaced token that is due for revocation, or null. One that is still in a member's file stays for a while,
     * because an embedded node's client would otherwise lose its locks and watches.
     */
    private @Nullable Credential tokenToRevoke(Access access) {
        return replacedTokens(access)
                .filter(old -> replacingIntervals > REPLACE_INTERVALS_MAX
                        || !isInMembersFile.test(old.getValue().details().createdMillis()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /** Returns the tokens that the file's token has replaced. A newer one does not count, because this file may be outdated. */
    private Stream<Map.Entry<Credential, Access.Token>> replacedTokens(Access access) {
        Access.Token own = access.tokens().get(fromFile);
        if (own == null || !own.user().equals(Role.OPERATOR)) {
            return Stream.empty();
        }
        return tokensOfOptions(access)
                .filter(other -> other.getValue().details().createdMillis()
                        < own.details().createdMillis());
    }

    /** Returns the operator's tokens that a server has installed, as opposed to those that a user has created. */
    private static Stream<Map.Entry<Credential, Access.Token>> tokensOfOptions(Access access) {
        return access.tokens().entrySet().stream().filter(token -> {
            String label = token.getValue().details().label();
            return token.getValue().user().equals(Role.OPERATOR)
                    && (label.equals(FILE_LABEL) || label.equals(GENERATED_LABEL));
        });
    }

    /** Returns the creation time of a new token. It follows those of the earlier ones, whatever their leaders' clocks. */
    private static long creationMillis(Access access) {
        return tokensOfOptions(access)
                .mapToLong(token -> token.getValue().details().createdMillis() + 1)
                .reduce(System.currentTimeMillis(), Math::max);
    }

    private void report(Access access) {
        GeneratedToken own = generated;
        if (own != null && access.isAuthEnabled()) {
            generated = null;
            if (access.userOf(own.credential()) != null) {
                LOG.info("authentication is enabled; the operator token is in {}", own.file());
            } else {
                worker.execute(() -> discard(own)); // Another leader was first.
            }
        }
        String user = access.userOf(fromFile);
        if (hasFileToken() && user != null && !user.equals(Role.OPERATOR)) {
            unusable = fromFile;
            warn("--operator-token is ignored: its token belongs to the user " + user);
        }
        if (access.isTurnedOff() && !wasTurnedOff) {
            LOG.warn(
                    "authentication was turned off with 'balsa access off'{}. To turn it on again, run 'balsa access on'",
                    required ? ", which overrides --auth" : "");
        }
        wasTurnedOff = access.isTurnedOff();
        pendingIntervals = (isPending(access) && node.status().leader() != null) ? pendingIntervals + 1 : 0;
        if (pendingIntervals == WARN_AFTER_INTERVALS) {
            warn(
                    "--auth: this server serves no data until the leader has turned authentication on. Start every member with --auth, or run 'balsa access on'");
        }
    }

    private synchronized void decide(ReadResult result) {
        inFlight = false;
        if (!(result instanceof ReadResult.Served served)) {
            return;
        }
        Access access = ((QueryResult.AccessSnapshot) served.result()).access();
        TokenDetails details = new TokenDetails(
                hasFileToken() ? FILE_LABEL : GENERATED_LABEL, creationMillis(access), TokenDetails.NEVER);
        Credential replaced = tokenToRevoke(access);
        if (isPending(access)) {
            if (hasFileToken()) {
                enable(fromFile, details);
            } else if (generated != null) {
                enable(generated.credential(), details); // An earlier attempt with an unknown outcome may be applied.
            } else {
                inFlight = true;
                worker.execute(() -> generate(details));
            }
        } else if (lacksFileToken(access)) {
            write(new AccessCommand.PutToken(fromFile, Role.OPERATOR, details), fromFile, "add operator token");
        } else if (replaced != null) {
            write(new AccessCommand.DeleteToken(replaced.id()), replaced, "delete replaced operator token");
        }
    }

    /** Saves a new token, and enables authentication with it. Blocks. */
    private void generate(TokenDetails details) {
        try {
            GeneratedToken token = GeneratedToken.create(dataDirectory);
            synchronized (this) {
                generated = token;
                enable(token.credential(), details);
            }
        } catch (IOException failure) {
            synchronized (this) {
                inFlight = false;
                warn("--auth: cannot write the operator token to " + dataDirectory + " (" + failure
                        + "), so this server serves no data. Fix that, or use --operator-token");
            }
        }
    }

    private void discard(GeneratedToken unused) {
        try {
            Files.deleteIfExists(unused.file());
        } catch (IOException failure) {
            warn("cannot delete " + unused.file() + ", whose token is not valid: " + failure);
        }
    }

    private void enable(Credential token, TokenDetails details) {
        write(new AccessCommand.SetAuthEnabled(true, token, details), token, "turn authentication on");
    }

    private void write(AccessCommand command, Credential token, String action) {
        inFlight = true;
        node.write(
                CommandCodec.encode(new Command.Authenticated(Credential.SERVER, command)),
                TIMEOUT_MILLIS,
                result -> written(result, token, action));
    }

    private synchronized void written(WriteResult result, Credential token, String action) {
        inFlight = false;
        if (result instanceof WriteResult.Applied applied
                && applied.outcome() instanceof Outcome.AccessChanged changed) {
            switch (changed.result()) {
                case CREATED, REPLACED -> audit.accept(AuditEntry.ofServer(action, Tokens.id(token)));
                case DELETED -> {
                    LOG.info("revoked token {}, which the one in {} has replaced", Tokens.id(token), file);
                    audit.accept(AuditEntry.ofServer(action, Tokens.id(token)));
                }
                case REVOKED -> {
                    unusable = token;
                    String effect =
                            derivesRaftKey ? "still admits servers to the Raft port, but no client" : "is ignored";
                    warn("--operator-token " + effect + ": token " + Tokens.id(token)
                            + " was revoked, and any token that replaced it stays valid. Write a new token to " + file
                            + " on all servers");
                }
                default -> {}
            }
        }
    }

    private synchronized void warn(String warning) {
        if (!warning.equals(lastWarning)) {
            lastWarning = warning;
            LOG.warn("{}", warning);
        }
    }
}
