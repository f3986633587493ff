package io.balsa.benchmarks.fleet;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.ResourceLeakDetector;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A process that runs a share of the fleet on one event loop. It responds to each input line, a time and the number of a
 * change, with a {@link Census}, and exits at the end of its input.
 */
public final class Generator {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int LOGGED_LOSSES_MAX = 5;

    private final EventLoop loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    private final AtomicLong latenessNanos = new AtomicLong();

    private Generator() {}

    /**
     * Runs the process. The arguments are the {@link InstanceKind}, the directory of its {@link Security}, the size of the fleet, the number of generators, the
     * index of this one, the milliseconds over which the instances start, the number of elections, and the servers'
     * ports.
     */
    public static void main(String[] arguments) throws IOException {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        int[] numbers =
                Arrays.stream(arguments).skip(2).mapToInt(Integer::parseInt).toArray();
        List<InetSocketAddress> servers = Arrays.stream(numbers)
                .skip(5)
                .mapToObj(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .toList();
        Security security = Security.read(arguments[1]);
        Generator generator = new Generator();
        Semaphore lossesToLog = new Semaphore(LOGGED_LOSSES_MAX);
        List<Instance> instances = new ArrayList<>();
        for (int number = numbers[2]; number < numbers[0]; number += numbers[1]) {
            instances.add(InstanceKind.valueOf(arguments[0])
                    .create(number, numbers[4], generator.loop, servers, security, lossesToLog));
        }
        for (Instance instance : instances) {
            var _ = generator.loop.schedule(
                    instance::start, (long) numbers[3] * instance.number / numbers[0], TimeUnit.MILLISECONDS);
        }
        generator.tick(System.nanoTime());
        generator.respond(instances);
        Runtime.getRuntime().halt(0);
    }

    private void tick(long dueNanos) {
        long now = System.nanoTime();
        latenessNanos.accumulateAndGet(now - dueNanos, Math::max);
        var _ = loop.schedule(() -> tick(now + TICK_NANOS), TICK_NANOS, TimeUnit.NANOSECONDS);
    }

    private void respond(List<Instance> instances) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] fields = line.split(" ", -1);
            Census census = Census.of(
                    instances, Long.parseLong(fields[0]), Integer.parseInt(fields[1]), latenessNanos.getAndSet(0));
            System.out.println(census.toLine());
        }
    }
}
