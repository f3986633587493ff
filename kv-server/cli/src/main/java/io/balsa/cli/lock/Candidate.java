package io.balsa.cli.lock;

import io.balsa.cli.supervisor.CheckCommand;
import io.balsa.cli.supervisor.Messages;
import io.balsa.cli.supervisor.Supervisor;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Hands the terms of a {@link LeaderElection} to the main thread. The {@link Supervisor} cannot run on the election's
 * thread, because it must not be interrupted while it stops the service.
 */
final class Candidate implements AutoCloseable {
    private static final Logger ELECTION_LOG = Logger.getLogger(LeaderElection.class.getName());
    private static final long POLL_MILLIS = 100;

    private final BlockingQueue<Held> terms = new LinkedBlockingQueue<>();
    private final Semaphore finishedTerms = new Semaphore(0);
    /** The election's log messages. They are printed between terms, when no service owns the terminal. */
    private final Queue<String> messages = new ConcurrentLinkedQueue<>();

    private final @Nullable CheckCommand check;
    private final LeaderElection election;
    private volatile @Nullable Held lastTerm;
    private volatile boolean isClosed;

    /** Joins the election in the background. {@code variables} are added to the check's environment. */
    Candidate(DistributedLock lock, CheckOptions options, Map<String, String> variables) {
        ELECTION_LOG.setFilter(entry -> {
            messages.add(Messages.textOf(entry));
            return false;
        });
        String text = options.command();
        CheckCommand command = text == null ? null : new CheckCommand(text);
        this.check = command;
        this.election = command == null
                ? lock.elect(this::lead)
                : lock.elect(options.healthCheck(() -> probe(command, variables)), this::lead);
    }

    private boolean probe(CheckCommand command, Map<String, String> variables)
            throws IOException, InterruptedException {
        Held term = lastTerm;
        Map<String, String> all = new HashMap<>(variables);
        all.put("BALSA_LEADER", Boolean.toString(term != null && term.isAlive()));
        command.run(all);
        return true;
    }

    private void lead(Held held) {
        terms.add(held);
        finishedTerms.acquireUninterruptibly();
        if (isClosed) {
            election.close(); // Otherwise it could rejoin before the main thread has closed it.
        }
    }

    /**
     * Rejoins the election after a previous term, and waits for leadership. Returns null if a signal asks this process
     * to exit, and throws if the servers reject the candidate, or if its check cannot be started.
     */
    @Nullable
    Held nextTerm(Supervisor supervisor, Consumer<String> report) throws IOException, InterruptedException {
        if (lastTerm != null) {
            finishedTerms.release();
        }
        Held term = null;
        while (term == null && supervisor.requestedExit().isEmpty()) {
            term = terms.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            election.rejection().ifPresent(rejection -> {
                throw rejection;
            });
            while (!messages.isEmpty()) {
                report.accept(messages.remove());
            }
            supervisor.reapOrphans();
            if (term == null && check != null) {
                check.requireStartable();
            }
        }
        lastTerm = term;
        return term;
    }

    @Override
    public void close() {
        isClosed = true;
        finishedTerms.release();
        election.close();
        if (check != null) {
            check.close();
        }
        ELECTION_LOG.setFilter(null);
    }
}
