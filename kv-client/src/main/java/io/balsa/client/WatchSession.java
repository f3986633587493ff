package io.balsa.client;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.LineSplitter;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.WatchEvent;
import io.balsa.client.internal.routing.Attempts;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.StepChain;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one watch, and reconnects it to another server after a failure. One task is under way at a time, each begun by the one before it: to connect, or to take
 * what was read; only {@link #close} comes from elsewhere. After an internal error, {@link #recover} reconnects.
 */
final class WatchSession implements Watch {
    /** The first word comes at once, or soon: a watch begins like a linearizable read. */
    private static final Duration FIRST_WORD_MAX = Duration.ofSeconds(10);
    /** A connection that ends sooner has failed, whatever came of it: else a server that ends all of them would be asked in a circle. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final int REFUSAL_BYTES_MAX = 64 << 10;

    private final Watched what;
    private final RetryingListener listener;
    private final WatchCursor place;
    private final Watches home;
    private final Runnable ended;
    private final StepChain steps;
    /**
     * Lets the caller of {@code watch()} continue: true if the starting point was fixed by then. Completed before any call of the listener,
     * which may wait for that caller.
     */
    private final CompletableFuture<Boolean> started;

    private boolean hasStartingPoint;

    private final Set<Endpoint> tried = new HashSet<>();
    private Backoff backoff = new Backoff(PAUSE_NANOS_MAX);
    private String lastFailure = "";
    /** A server has said something since the round of tries began. */
    private boolean isHeardThisRound;
    /** The listener was told that no server does. */
    private boolean isDisconnected;
    /** A new token was worth another connection, and none has served since. */
    private boolean hasTriedNewToken;

    // Of the connection.
    private @Nullable Endpoint asked;
    private long askedAtNanos;
    private boolean isHeard;
    private LineSplitter lines = new LineSplitter();
    private final ByteArrayOutputStream refusal = new ByteArrayOutputStream();
    private volatile HttpTransport.@Nullable Stream stream;

    WatchSession(
            Watched what, WatchListener listener, Watches home, Runnable ended, CompletableFuture<Boolean> started) {
        this.what = what;
        this.listener = new RetryingListener(what, listener);
        this.place = new WatchCursor(what, this.listener);
        this.home = home;
        this.ended = ended;
        this.started = started;
        this.steps = new StepChain(home.supervisor, this::recover);
    }

    void start() {
        steps.start(() -> home.run(steps.next(Duration.ZERO, this::connect)));
    }

    private void recover() {
        HttpTransport.Stream open = stream;
        if (listener.isClosed()) {
            close();
            return;
        }
        if (open != null) {
            open.close();
        }
        leave("the client failed internally");
    }

    /** Asks the next server, or starts over after a pause when each was tried. */
    private void connect() {
        if (listener.isClosed()) {
            return;
        }
        Endpoint chosen = home.endpoints.choose(false, tried);
        if (chosen == null) {
            tried.clear();
            started.complete(false);
            if (!isHeardThisRound && !isDisconnected) {
                isDisconnected = true;
                listener.disconnected(lastFailure);
            }
            isHeardThisRound = false;
            long pauseNanos = backoff.nextNanos(Duration.ZERO);
            home.runLater(pauseNanos, steps.next(Duration.ofNanos(pauseNanos), this::connect));
            return;
        }
        tried.add(chosen);
        asked = chosen;
        askedAtNanos = System.nanoTime();
        isHeard = false;
        lines = new LineSplitter();
        refusal.reset();
        if (hasStartingPoint && place.hasNoPosition()) {
            place.startedLate(); // The first event was dropped.
        }
        HttpTransport.Stream opened = home.transport.stream(chosen, what.request(place.begin()));
        stream = opened;
        readOn(opened);
    }

    private void readOn(HttpTransport.Stream from) {
        if (listener.isClosed()) {
            from.close();
            return;
        }
        Duration silenceMax =
                isHeard || home.silenceMax.compareTo(FIRST_WORD_MAX) < 0 ? home.silenceMax : FIRST_WORD_MAX;
        CompletableFuture<HttpTransport.Part> read = from.read(silenceMax);
        var unused = read.whenCompleteAsync(
                steps.after(read, silenceMax, (part, failure) -> took(from, part, failure)), home.threads);
    }

    private void took(HttpTransport.Stream from, HttpTransport.@Nullable Part part, @Nullable Throwable failure) {
        try {
            if (part == null) {
                throw new IOException(failure == null ? "cancelled" : failure.getMessage());
            }
            if (part.status() == 200) {
                lines.add(part.bytes(), this::event);
                place.tellPresent();
            } else {
                refused(part);
            }
            if (part.isLast()) {
                throw new IOException("the server closed the watch");
            }
        } catch (NotAppliedException denied) {
            from.close();
            denied(denied);
            return;
        } catch (IOException | RuntimeException | Error over) {
            from.close(); // Whatever it was: the next connection begins where the listener is.
            leave(OneLine.of(String.valueOf(over.getMessage())));
            return;
        }
        readOn(from);
    }

    private void event(byte[] line) throws IOException {
        WatchEvent event = WatchEvent.read(line);
        if (!hasStartingPoint && (event.type() == WatchEvent.Type.PROGRESS || event.type() == WatchEvent.Type.CHANGE)) {
            hasStartingPoint = true;
            started.complete(true);
            if (!started.join()) {
                place.startedLate();
            }
        }
        place.take(event);
        isHeard = true;
        isHeardThisRound = true;
        isDisconnected = false;
        hasTriedNewToken = false;
    }

    /** NotAppliedException when the client may not watch this, wherever it asks. */
    private void refused(HttpTransport.Part part) throws IOException {
        refusal.writeBytes(part.bytes());
        if (!part.isLast() && refusal.size() < REFUSAL_BYTES_MAX) {
            return;
        }
        HttpTransport.Reply reply = new HttpTransport.Reply(part.status(), part.location(), "", refusal.toByteArray());
        Outcome outcome = Outcome.of(reply);
        if (outcome instanceof Outcome.Redirect elsewhere) {
            // It may be one that the client does not know yet, and will be asked in its turn.
            home.endpoints.leaderIs(elsewhere.leader());
            throw new IOException("redirected to " + elsewhere.leader());
        }
        if (outcome instanceof Outcome.Refused refused
                && (Problem.isDenial(refused.problem().code())
                        || refused.problem().code().equals(Problem.HISTORY_OFF))) {
            Attempts attempts = new Attempts();
            if (asked != null) {
                attempts.add(asked, refused.text());
            }
            Operation<?> watch = Operation.read(toString(), RequestTarget.path(""), unused -> "");
            throw new CallFailure(watch, attempts.list(), attempts.toString(), false)
                    .refusal(refused.problem().code(), refused, home.credentials);
        }
        throw new IOException(Outcome.text(reply));
    }

    /** The end, unless the token was replaced since it was sent: that is worth one more connection. */
    private void denied(NotAppliedException why) {
        boolean mayBeOld = why instanceof UnauthenticatedException && !hasTriedNewToken;
        hasTriedNewToken = true;
        CompletableFuture<Boolean> isWorthwhile =
                mayBeOld ? home.credentials.isNewerThan(askedAtNanos) : CompletableFuture.completedFuture(false);
        var unused = isWorthwhile.whenCompleteAsync(
                steps.after(isWorthwhile, home.silenceMax, (again, failure) -> {
                    if (failure != null || again) {
                        tried.clear();
                        connect();
                    } else {
                        started.complete(false);
                        listener.refused(why);
                        close();
                    }
                }),
                home.threads);
    }

    /** Goes to another server; that one comes last from now on. */
    private void leave(String why) {
        lastFailure = asked + ": " + why;
        if (isHeard && System.nanoTime() - askedAtNanos > LASTING_NANOS) {
            tried.clear();
            if (asked != null) {
                tried.add(asked);
            }
            backoff = new Backoff(PAUSE_NANOS_MAX);
        }
        connect();
    }

    @Override
    public void close() {
        listener.close();
        HttpTransport.Stream open = stream;
        if (open != null) {
            open.close();
        }
        home.isClosed(this);
        ended.run();
        started.complete(false);
        steps.end();
    }

    /** For people, not for programs. */
    @Override
    public String toString() {
        return "watch of " + what;
    }
}
