package io.balsa.client.internal.write;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.BatchResponse;
import io.balsa.client.internal.protocol.IdempotencyKey;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.write.Verdict.Step;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the evidence of each attempt whether a call succeeds, retries or fails, and whether a failed write may
 * have been applied. A read is treated as a write that is always repeatable and never applied. Not thread-safe.
 *
 * <ul>
 *   <li>After a write was sent, only Balsa's own rejection of that request, or a batch's 413, proves that it was not applied.
 *   <li>A write that may have been applied is sent again only with the same write ID or idempotency key, unless it is a revocation.
 * </ul>
 *
 * <p>Each {@link #begin} opens an attempt, and at most one of {@link #onResponse} and {@link #onFailure} closes it.
 * Attempts may overlap. An open one counts as possibly applied, so the call can fail at any moment.
 */
public final class WriteFate {
    /** An error page looks like a denial. A few retries resolve the former, and barely delay the latter. */
    private static final int FOREIGN_RETRIES_MAX = 3;

    /** A proxy rejects a batch for its size before Balsa has all of it, and no error page has this status. */
    private static final int TOO_LARGE = 413;

    private static final Set<String> UNKNOWN_ROUTE = Set.of("not_found", "method_not_allowed");

    private final Operation<?> operation;
    private final @Nullable IdempotencyKey key;
    private final boolean wantsSession;
    private WriteSessions sessions;
    private @Nullable LazyWriteId id;

    private int openAttempts;
    private int foreignResponses;
    private boolean hasResponse;
    private boolean mustBeAlone;
    private boolean needsNewRevision;
    private Proof proof = Proof.NOT_APPLIED;

    /** What the closed attempts prove. It only moves down this list. */
    private enum Proof {
        NOT_APPLIED,
        /** Balsa has rejected a provisional write ID as too old. */
        NOT_APPLIED_UNLESS_EVICTED,
        /** Balsa has rejected every attempt, but a proxy may have delivered one twice. */
        NOT_APPLIED_UNLESS_REPEATED,
        NOTHING,
        /** Balsa has stored a rejection as the result of all attempts, including the open ones. */
        NEVER_APPLIED
    }

    /** An open attempt, and what it must send. */
    public record Sending(Endpoint endpoint, Operation<?> operation) {}

    /**
     * Creates the fate of a call without attempts.
     *
     * @param key the idempotency key in the operation's requests, or null
     * @param wantsSession whether a write ID replaces that key, if the servers allow it
     */
    public WriteFate(
            Operation<?> operation, @Nullable IdempotencyKey key, boolean wantsSession, WriteSessions sessions) {
        this.operation = operation;
        this.key = key;
        this.wantsSession = wantsSession;
        this.sessions = sessions;
    }

    public boolean maybeApplied() {
        return !operation.reads() && proof != Proof.NEVER_APPLIED && (openAttempts > 0 || proof != Proof.NOT_APPLIED);
    }

    /** Returns whether another attempt is safe, whatever becomes of the earlier ones. */
    public boolean isRepeatable() {
        return operation.reads() || key != null || id != null || operation.isRevocation();
    }

    /** Returns whether this is a write whose form is still open, because no server can have received it. */
    public boolean isUnsent() {
        return !operation.reads() && !hasResponse && !maybeApplied();
    }

    /** Returns whether the next attempt should wait for a server's status. It is safe without one. */
    public boolean needsStatus() {
        return wantsSession && isUnsent() && features().needsStatus();
    }

    public Sending begin(Endpoint endpoint) {
        if (wantsSession && isUnsent()) {
            release();
            id = features().mayUseSessions() ? new LazyWriteId(sessions) : null;
        }
        if (needsNewRevision && key != null) {
            key.resetSince();
        }
        if (needsNewRevision && id != null && id.isProvisional()) {
            id.refreshIndex(features().since());
        }
        needsNewRevision = false;
        openAttempts++;
        Operation<?> sent = mustBeAlone ? operation.alone() : operation;
        sent = id == null ? sent : sent.with(id);
        return new Sending(endpoint, sent.proxySafe());
    }

    /** Closes an attempt that got no response. */
    public Verdict onFailure(TransportException failure) {
        openAttempts--;
        String why = OneLine.of(String.valueOf(failure.getMessage()));
        if (failure.isPermanent()) {
            return new Verdict(Step.EXCLUDE_SERVER, "tls_failed", why);
        }
        return new Verdict(
                failure.maybeSent() ? unproven(Step.TRY_NEXT_SERVER) : Step.TRY_NEXT_SERVER, "no_answer", why);
    }

    /** Closes an attempt with its response, which {@code outcome} classifies. */
    public Verdict onResponse(Sending attempt, HttpTransport.Reply reply, Outcome outcome) {
        openAttempts--;
        hasResponse = true;
        features().recordOffer(reply);
        if (outcome instanceof Outcome.Done) {
            note(Proof.NOTHING); // The deadline can still pass before the result is delivered.
            if (id != null && reply.writeSince() < 0 && reply.revision() >= 0) {
                features().recordMissingOffer();
            }
            return Verdict.SUCCESS;
        }
        boolean isProof = isProof(outcome) || (reply.isForBatch() && reply.status() == TOO_LARGE);
        if (reply.isForBatch() && BatchResponse.isDenial(reply.status())) {
            mustBeAlone = true;
            return new Verdict(
                    isProof ? Step.RESEND : unproven(Step.RESEND), "http_" + reply.status(), Outcome.text(reply));
        }
        if (outcome instanceof Outcome.Redirect redirect) {
            Step step = isProof ? turnedAway(attempt, Step.FOLLOW_REDIRECT) : unproven(Step.FOLLOW_REDIRECT);
            return new Verdict(step, "http_" + reply.status(), "redirected to " + redirect.leader());
        }
        if (outcome instanceof Outcome.WrongServer wrong) {
            return new Verdict(isProof ? Step.EXCLUDE_SERVER : foreign(), wrong.code(), OneLine.of(wrong.text()));
        }
        if (outcome instanceof Outcome.Refused refused) {
            String code = refused.problem().code();
            Step step = isProof
                    ? rejected(attempt, refused.problem())
                    : code.isEmpty() ? unproven(refused.retryable() ? Step.BACK_OFF : Step.FAIL) : foreign();
            return new Verdict(step, code.isEmpty() ? "http_" + reply.status() : code, refused.text());
        }
        Outcome.Unknown unknown = (Outcome.Unknown) outcome;
        return new Verdict(unknown(reply, unknown.code()), unknown.code(), unknown.text());
    }

    /** Replaces the verdict {@link Step#SUCCEED} if the response cannot be decoded. */
    public Verdict onUnreadable(HttpTransport.Reply reply, String why) {
        // Balsa would give a retry of the write the same result.
        boolean isFinal = !operation.reads() && reply.revision() >= 0;
        return new Verdict(isFinal ? Step.FAIL : foreign(), "bad_answer", why);
    }

    /** Starts over in a cluster that has replaced the call's own. Returns false if that is unsafe. */
    public boolean moveTo(WriteSessions other) {
        if (maybeApplied()) {
            return false;
        }
        sessions = other;
        hasResponse = false;
        needsNewRevision = true;
        return true;
    }

    /** Frees the session once the call makes no further attempt. */
    public void release() {
        if (id != null) {
            id.release();
        }
    }

    /** A proxy can fetch its error page from Balsa, so an unknown route may be the response to another request. */
    private boolean isProof(Outcome outcome) {
        boolean isUnknownRoute = outcome instanceof Outcome.Refused refused
                && UNKNOWN_ROUTE.contains(refused.problem().code());
        return outcome.isOwnRejection() && (operation.reads() || !isUnknownRoute);
    }

    private Step rejected(Sending attempt, Problem problem) {
        if (operation.isValidResult(problem)) {
            return Step.SUCCEED;
        }
        if (isStoredResult(problem)) {
            note(Proof.NEVER_APPLIED);
            return Step.FAIL;
        }
        if (problem.retryable()) {
            // A full server stays full, but another one can forward the request.
            boolean isFull = problem.code().equals("too_many_connections");
            return turnedAway(attempt, isFull ? Step.TRY_NEXT_SERVER : Step.BACK_OFF);
        }
        return problem.code().equals(Problem.UNAUTHENTICATED) ? Step.RELOAD_TOKEN : Step.FAIL;
    }

    /**
     * Returns whether every attempt gets this rejection. If one had been applied, Balsa would return its result. The
     * server's {@code StoredResultsTest} compares this list with its own.
     */
    private boolean isStoredResult(Problem problem) {
        return switch (problem.code()) {
            case "precondition_failed", "fence_lost", "lock_held", "not_a_number", "too_large" -> true;
            case "lease_not_found" -> !operation.grantsLease(); // The first attempt's lease may have ended since.
            case Problem.FORBIDDEN -> id != null;
            default -> false;
        };
    }

    /**
     * Handles an unknown outcome. "Forgotten" means that this delivery was not applied, and that the servers cannot
     * tell whether an earlier one was. If none was, the request's revision or log index is merely too old.
     */
    private Step unknown(HttpTransport.Reply reply, String code) {
        boolean isKeyForgotten = code.equals("idempotency_key_forgotten");
        if (!isKeyForgotten && !code.equals("write_forgotten")) {
            return unproven(Step.BACK_OFF);
        }
        boolean isOutdated = id == null ? isKeyForgotten && key != null : id.isProvisional();
        if (!isOutdated || proof.compareTo(Proof.NOT_APPLIED_UNLESS_EVICTED) > 0) {
            return unproven(Step.FAIL);
        }
        if (id != null) {
            note(Proof.NOT_APPLIED_UNLESS_EVICTED);
        }
        if (openAttempts > 0) {
            return Step.BACK_OFF;
        }
        if (id != null && reply.writeSince() >= 0) {
            id.refreshIndex(features().firstRecentSince());
            return Step.RESEND;
        }
        if (id != null) {
            features().withdrawOffer(); // A gateway drops the offers, so later writes get no ID.
        }
        // A status has a newer revision and log index.
        needsNewRevision = true;
        return Step.REFRESH_REVISION;
    }

    /** Handles a server's request to retry. Write IDs allow for a proxy that has tried another server first. */
    private Step turnedAway(Sending attempt, Step retry) {
        if (id != null && features().mayBeProxy(attempt.endpoint())) {
            note(Proof.NOT_APPLIED_UNLESS_REPEATED);
        }
        return retry;
    }

    /** Handles a response from a wrong URL, a proxy's denial, or an error page that replaces Balsa's response. */
    private Step foreign() {
        boolean givesUp = operation.reads() || ++foreignResponses > FOREIGN_RETRIES_MAX;
        return unproven(givesUp ? Step.EXCLUDE_SERVER : Step.TRY_NEXT_SERVER);
    }

    /** Records that an attempt may have been applied, and returns {@code retry} if that is safe. */
    private Step unproven(Step retry) {
        note(Proof.NOTHING);
        return isRepeatable() ? retry : Step.FAIL;
    }

    private void note(Proof next) {
        proof = next.compareTo(proof) > 0 ? next : proof;
    }

    private ServerFeatures features() {
        return sessions.features();
    }
}
