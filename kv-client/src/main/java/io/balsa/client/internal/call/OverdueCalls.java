package io.balsa.client.internal.call;

import io.balsa.client.internal.support.Supervisor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Fails calls that are stuck past their deadline because of an internal error or a blocked thread. */
final class OverdueCalls extends Supervisor.Task {
    private final Supervisor supervisor;
    private final Set<Invocation<?>> inFlight;

    OverdueCalls(Supervisor supervisor, Set<Invocation<?>> inFlight) {
        this.supervisor = supervisor;
        this.inFlight = inFlight;
    }

    @Override
    protected void repair(long nowNanos) {
        if (inFlight.isEmpty()) {
            return;
        }
        List<Invocation<?>> overdue = new ArrayList<>();
        for (Invocation<?> call : inFlight) {
            if (call.isStuck()) {
                overdue.add(call);
            }
        }
        if (!overdue.isEmpty()) {
            supervisor.execute(() -> end(overdue));
        }
    }

    /** Fails the calls, which runs application callbacks. If one blocks, a later check finds the remaining calls. */
    private void end(List<Invocation<?>> overdue) {
        try {
            for (Invocation<?> call : overdue) {
                call.forceEnd();
                inFlight.remove(call);
            }
        } catch (Throwable failure) {
            supervisor.report(failure);
        }
    }
}
