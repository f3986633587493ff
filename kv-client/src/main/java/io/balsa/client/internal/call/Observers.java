package io.balsa.client.internal.call;

import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.ClientObserver;
import io.balsa.client.LeaseLoss;
import io.balsa.client.internal.net.ConnectionListener;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.LeaseObserver;
import io.balsa.client.internal.support.OneLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Dispatches events to the client's observers, and catches anything that they throw. Thread-safe. */
public final class Observers implements ConnectionListener {
    public static final Observers NONE = new Observers(List.of());

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+");
    private static final Pattern VALUE = Pattern.compile("[\\x20-\\x7e]*");
    /** The headers that the client sets itself and that observers must not override. */
    private static final Pattern RESERVED = Pattern.compile(
            "(?i)authorization|host|connection|accept|expect|transfer-encoding|(content|if|idempotency)-.*");

    private final List<ClientObserver> all;
    private final BackgroundLog log = new BackgroundLog();
    private volatile boolean hasWarned;

    public Observers(List<ClientObserver> all) {
        this.all = List.copyOf(all);
    }

    @Override
    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Reports the start of a call. Returns the reporter for its further events, or null if there are no observers. */
    public @Nullable ObservedCall callStarted(Operation<?> operation, boolean byClient) {
        if (all.isEmpty()) {
            return null;
        }
        CallInfo call = new CallInfo(operation.verb(), operation.key(), byClient);
        List<CallObserver> ofCall = new ArrayList<>(all.size());
        dispatch(
                all,
                observer -> ofCall.add(
                        Objects.requireNonNull(observer.called(call), "ClientObserver.called returned null")));
        return new ObservedCall(this, ofCall);
    }

    @Override
    public void connected(Endpoint server) {
        dispatch(all, observer -> observer.connected(server.url()));
    }

    @Override
    public void disconnected(Endpoint server) {
        dispatch(all, observer -> observer.disconnected(server.url()));
    }

    public void lost(LeaseLoss loss) {
        dispatch(all, observer -> observer.lost(loss));
    }

    public void leaseStarted(long id) {
        for (ClientObserver observer : all) {
            if (observer instanceof LeaseObserver ofLeases) {
                ofLeases.leaseStarted(id);
            }
        }
    }

    <O> void dispatch(List<O> observers, Consumer<O> event) {
        for (O observer : observers) {
            try {
                event.accept(observer);
            } catch (RuntimeException | Error broken) {
                warnOnce("observer " + observer + " failed; further observer errors are not logged", broken);
            }
        }
    }

    /** Copies the valid, unreserved headers from {@code wanted} to {@code to}. */
    void addHeaders(Map<String, String> wanted, Map<String, String> to) {
        wanted.forEach((name, value) -> {
            if (NAME.matcher(name).matches()
                    && VALUE.matcher(value).matches()
                    && !RESERVED.matcher(name).matches()) {
                to.put(name, value);
            } else {
                warnOnce("ignoring an invalid or reserved header from an observer: " + OneLine.of(name), null);
            }
        });
    }

    /** Logs only the first observer error, because it would probably recur on every call. */
    private void warnOnce(String what, @Nullable Throwable why) {
        if (!hasWarned) {
            hasWarned = true;
            log.warn(what, why);
        }
    }
}
