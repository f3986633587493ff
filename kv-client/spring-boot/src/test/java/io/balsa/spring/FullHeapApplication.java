package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;

/** An application whose heap fills up while it leads. {@link FullHeapIT} runs it in a new JVM. */
final class FullHeapApplication {
    private static final long WAIT_NANOS = Duration.ofMinutes(1).toNanos();

    private static volatile Object @Nullable [] ballast;
    private static volatile boolean working;

    private FullHeapApplication() {}

    static class Job {
        @Scheduled(fixedDelay = 100)
        @LeaderOnly
        void run() throws InterruptedException {
            working = true;
            try {
                Thread.sleep(Long.MAX_VALUE);
            } finally {
                working = false;
            }
        }
    }

    /** The arguments are the properties that select the cluster. */
    public static void main(String... arguments) {
        try {
            run(List.of(arguments));
            System.out.println("passed");
        } catch (Exception | Error failure) {
            ballast = null;
            failure.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    private static void run(List<String> cluster) throws InterruptedException {
        List<String> properties = new ArrayList<>(cluster);
        properties.addAll(List.of("balsa.election.name=heap", "balsa.election.ttl=9s"));
        Instance instance = new Instance(properties, new Job());
        Held held = instance.nextEvent(LeadershipGainedEvent.class).held();
        // Wait for a renewal to load its classes: a class whose initialization runs out of memory is permanently
        // unusable.
        long renewed = System.nanoTime() + held.remaining().plusSeconds(1).toNanos();
        Instance.eventually(
                () -> working && System.nanoTime() + held.remaining().toNanos() - renewed > 0);

        long start = System.nanoTime();
        Thread.sleep(1); // Link the call while memory is still available.
        while (working && System.nanoTime() - start < WAIT_NANOS) {
            fillHeap();
            Thread.sleep(100);
        }
        boolean wasInterrupted = !working;
        ballast = null;

        assertThat(wasInterrupted).as("interrupted while the heap was full").isTrue();
        assertThat(instance.nextEvent(LeadershipLostEvent.class).fence()).isEqualTo(held.fence());
        if (cluster.get(0).startsWith("balsa.endpoints")) { // An embedded node may have halted.
            Instance.eventually(() -> instance.recorder.events.stream()
                    .anyMatch(event -> event instanceof LeadershipGainedEvent && event.fence() > held.fence()));
        }
    }

    private static void fillHeap() {
        for (int size = 1 << 14; size >= 1; ) {
            try {
                Object[] more = new Object[size];
                more[0] = ballast;
                ballast = more;
            } catch (OutOfMemoryError full) {
                size /= 128;
            }
        }
    }
}
