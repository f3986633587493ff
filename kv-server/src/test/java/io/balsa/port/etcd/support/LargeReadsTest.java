package io.balsa.port.etcd.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.report.metrics.Metrics;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LargeReadsTest {
    private static final int MEMORY_BYTES = 32 << 20;

    private long nanos;
    private final Budgets budgets =
            new Budgets(new PortLimits(1, 1, 1, MEMORY_BYTES, 1, 1, 1, ClientLimits.DEFAULT), new Metrics());
    private final LargeReads reads = new LargeReads(budgets, () -> nanos, Integer.MAX_VALUE);
    private final List<Runnable> timers = new ArrayList<>();
    private final List<Object> failures = new ArrayList<>();
    private final List<Integer> started = new ArrayList<>();

    private final Call<?> call = (Call<?>) Proxy.newProxyInstance(
            Call.class.getClassLoader(),
            new Class<?>[] {Call.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "isOpen" -> true;
                case "after" -> timers.add((Runnable) arguments[1]);
                case "fail" -> failures.add(arguments[0]);
                default -> throw new AssertionError(method);
            });

    private List<LargeReads.Turn> enqueue(int count) {
        List<LargeReads.Turn> turns =
                IntStream.range(0, count).mapToObj(i -> reads.turnOf(call)).toList();
        IntStream.range(0, count).forEach(i -> turns.get(i).await(() -> started.add(i)));
        return turns;
    }

    /** Runs the poll, and then the turns that it has started. */
    private void runTimers() {
        for (int pass = 0; pass < 2; pass++) {
            List<Runnable> due = List.copyOf(timers);
            timers.clear();
            due.forEach(Runnable::run);
        }
    }

    @Test
    void turnsStartInOrderAndSkipCancelledCalls() {
        List<LargeReads.Turn> turns = enqueue(8);
        assertThat(reads.turnOf(call).tryStart()).as("no overtaking").isFalse();
        runTimers();
        assertThat(started).containsExactly(0, 1, 2, 3, 4);
        assertThat(budgets.memory().isShort()).isFalse();

        turns.get(5).end();
        turns.get(0).end();
        runTimers();
        assertThat(started).containsExactly(0, 1, 2, 3, 4, 6);
    }

    @Test
    void queueResumesWhenOthersFreeMemory() {
        budgets.memory().addUnsent(MEMORY_BYTES);
        enqueue(1);
        runTimers();
        assertThat(started).isEmpty();
        budgets.memory().addUnsent(-MEMORY_BYTES / 4);
        runTimers();
        assertThat(started).containsExactly(0);
    }

    @Test
    void queueIsBoundedInLengthAndTime() {
        budgets.memory().addUnsent(MEMORY_BYTES);
        enqueue(LargeReads.WAITING_MAX + 1);
        runTimers();
        assertThat(failures).containsExactly(LargeReads.BUSY);

        nanos += LargeReads.WAIT_NANOS_MAX + 1;
        runTimers();
        assertThat(failures).hasSize(LargeReads.WAITING_MAX + 1).containsOnly(LargeReads.BUSY);
        assertThat(timers).isEmpty();
    }
}
