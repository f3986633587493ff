package io.balsa.benchmarks.hosts;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The host application. It reads one command per line, and prints a line with the command's name and its result. It
 * exits when its input is closed, and on any exception.
 *
 * <ul>
 *   <li>{@code elect NAME}: joins an election in the background, and replies when it has become the leader
 *   <li>{@code raft-leader}: 1 if this host is the Raft leader, otherwise 0
 *   <li>{@code cycle THREADS SECONDS}: the number of lock and unlock pairs completed in that time
 *   <li>{@code heap}: the bytes of heap in use after a full garbage collection
 * </ul>
 */
public final class Host {
    private final @Nullable Coordinator coordinator;
    private final int index;

    private Host(@Nullable Coordinator coordinator, int index) {
        this.coordinator = coordinator;
        this.index = index;
    }

    /**
     * Runs a host.
     *
     * @param arguments the system, this host's index, the peer ports of all hosts, and the TTL in seconds
     * @throws IOException if the input cannot be read
     * @throws InterruptedException if the main thread is interrupted
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        int index = Integer.parseInt(arguments[1]);
        List<Integer> ports =
                Arrays.stream(arguments[2].split(",", -1)).map(Integer::valueOf).toList();
        Duration ttl = Duration.ofSeconds(Long.parseLong(arguments[3]));
        Coordinator coordinator = switch (arguments[0]) {
            case "balsa" -> new BalsaCoordinator(index, ports, ttl);
            case "hazelcast" -> new HazelcastCoordinator(index, ports, ttl);
            case "empty" -> null;
            default -> throw new IllegalArgumentException("unknown system: " + arguments[0]);
        };
        Host host = new Host(coordinator, index);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = input.readLine()) != null; ) {
            host.execute(line.split(" ", -1));
        }
        Runtime.getRuntime().halt(0);
    }

    private void execute(String[] words) throws InterruptedException {
        String command = words[0];
        switch (command) {
            case "elect" -> new Thread(() -> lead(words[1])).start();
            case "raft-leader" -> reply(command, coordinator().isRaftLeader() ? 1 : 0);
            case "cycle" ->
                reply(command, cycle(Integer.parseInt(words[1]), Duration.ofSeconds(Long.parseLong(words[2]))));
            case "heap" -> reply(command, liveHeap());
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
    }

    /** Acquires the lock and never releases it. */
    private void lead(String election) {
        coordinator().mutex(election).acquire();
        reply("elect", 1);
    }

    private long cycle(int threads, Duration duration) throws InterruptedException {
        LongAdder pairs = new LongAdder();
        List<Coordinator.Mutex> mutexes = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            mutexes.add(coordinator().mutex("lock-" + index + "-" + i));
        }
        long end = System.nanoTime() + duration.toNanos();
        List<Thread> callers = new ArrayList<>();
        for (Coordinator.Mutex mutex : mutexes) {
            callers.add(new Thread(() -> {
                for (mutex.acquire().run();
                        System.nanoTime() - end < 0;
                        mutex.acquire().run()) {
                    pairs.increment();
                }
            }));
        }
        callers.forEach(Thread::start);
        for (Thread caller : callers) {
            caller.join();
        }
        return pairs.sum();
    }

    private static long liveHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private Coordinator coordinator() {
        return Objects.requireNonNull(coordinator, "the empty host has no locks");
    }

    private static void reply(String command, long result) {
        System.out.println(command + " " + result);
    }
}
