package io.balsa.tools.faults;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.testkit.History.Read;
import io.balsa.testkit.History.Register;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Suspends the leader until another one is elected, and checks that it serves no stale reads when it resumes. */
final class UnresponsiveLeader implements Scenario {
    private static final int READS = 16;
    private static final int READ_ATTEMPTS = 1_000;
    private static final int WRITES_BETWEEN = 30;

    /** The size of each write during the suspension. Catching up must take longer than handling a read. */
    private static final int BYTES_BETWEEN = 128 << 10;

    enum Cause {
        PAUSED,
        FROZEN
    }

    private final Cause cause;

    UnresponsiveLeader(Cause cause) {
        this.cause = cause;
    }

    @Override
    public String name() {
        return cause.name().toLowerCase(Locale.ROOT) + "-leader";
    }

    @Override
    public String description() {
        return cause == Cause.PAUSED
                ? "the leader is paused (SIGSTOP), and has reads waiting when it resumes"
                : "the leader's file system is frozen (fsfreeze), and it has reads waiting when it thaws";
    }

    @Override
    public List<String> requiredTools() {
        return cause == Cause.PAUSED ? List.of() : List.of("fsfreeze");
    }

    @Override
    public PlantedBug control() {
        return PlantedBug.LOCAL_READS;
    }

    @Override
    public String expectedControlFailure() {
        return "after resuming";
    }

    @Override
    public void round(Trial trial, int number) throws IOException, InterruptedException {
        ProcessCluster cluster = trial.cluster();
        trial.load().awaitAcknowledged(50);
        ServerProcess old = cluster.awaitLeader();
        List<ServerProcess> others = cluster.othersThan(old);
        Register register = trial.writeNewKey(cluster.servers());
        openConnections(trial, register, old);
        try {
            trial.injectAndMeasure(others, () -> stop(trial, old));
            ServerProcess successor = cluster.awaitLeader(others);
            // Build a large backlog before the second write. Otherwise, on a busy machine, the old leader can catch up
            // before it handles the first read.
            for (int i = 0; i < WRITES_BETWEEN; i++) {
                trial.writeNewKey(List.of(successor), BYTES_BETWEEN);
            }
            writeAgain(trial, register, successor);
            List<CompletableFuture<Read>> reads = new ArrayList<>();
            for (int i = 0; i < READS; i++) {
                reads.add(readUntilServed(cluster.kv(), register, old, READ_ATTEMPTS));
            }
            resume(trial, old);
            for (CompletableFuture<Read> read : reads) {
                if (hasResult(trial, read, Read.WRONG)) {
                    trial.history().violation("stale read after resuming: " + old + " led before " + successor.id());
                }
            }
        } finally {
            resume(trial, old);
        }
        cluster.startAll();
        trial.load().awaitAcknowledged(50);
    }

    /** Retries a rejected read, because a server that was frozen for long reports itself as stuck until it thaws. */
    private static CompletableFuture<Read> readUntilServed(
            KvHttp kv, Register register, ServerProcess server, int attempts) {
        return register.read(kv, server)
                .thenCompose(read -> read == Read.REJECTED && attempts > 1
                        ? readUntilServed(kv, register, server, attempts - 1)
                        : CompletableFuture.completedFuture(read));
    }

    private void stop(Trial trial, ServerProcess server) throws IOException, InterruptedException {
        if (cause == Cause.PAUSED) {
            server.pause();
        } else {
            trial.testbed().disk(server).freeze();
        }
    }

    private void resume(Trial trial, ServerProcess server) throws IOException, InterruptedException {
        if (cause == Cause.PAUSED) {
            server.resume();
        } else {
            trial.testbed().disk(server).thaw();
        }
    }

    /** Writes the key a second time. If the outcome is unknown, waits until a read confirms the write. */
    private static void writeAgain(Trial trial, Register register, ServerProcess server) throws InterruptedException {
        KvHttp kv = trial.cluster().kv();
        Testbed.await("a second write of the key", () -> {
            if (register.isOpen()) {
                register.endWrite(kv.put(server.http(), register.key(), register.beginWrite()));
            } else {
                hasResult(trial, register.read(kv, server), Read.CORRECT);
            }
            return register.minVersion() == 2;
        });
    }

    /** Opens the connections in advance, so that the reads are the first input that the resumed leader handles. */
    private static void openConnections(Trial trial, Register register, ServerProcess server)
            throws InterruptedException {
        List<CompletableFuture<Read>> reads = new ArrayList<>();
        for (int i = 0; i < READS; i++) {
            reads.add(register.read(trial.cluster().kv(), server));
        }
        for (CompletableFuture<Read> read : reads) {
            hasResult(trial, read, Read.CORRECT);
        }
    }

    @CanIgnoreReturnValue
    private static boolean hasResult(Trial trial, CompletableFuture<Read> read, Read expected)
            throws InterruptedException {
        try {
            Read found = read.get();
            trial.count("targeted reads " + found.name().toLowerCase(Locale.ROOT));
            return found == expected;
        } catch (ExecutionException noResponse) {
            trial.count("targeted reads without a response");
            return false;
        }
    }
}
