package io.balsa.benchmarks.cluster;

import io.balsa.process.Ports;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A fresh cluster of one kind of server, in a temporary directory that {@link #close} deletes. Not thread-safe. */
public final class Cluster implements AutoCloseable {
    private static final Duration START_MAX = Duration.ofMinutes(2);
    private static final long POLL_INTERVAL_NANOS = 5_000_000;
    private static final int LOG_TAIL_LINES = 15;

    private final ServerKind kind;
    private final Path directory;
    private final List<Member> members = new ArrayList<>();
    private final Thread hook = new Thread(this::killAll, "end-cluster");
    private Duration coldStart = Duration.ZERO;

    private Cluster(ServerKind kind, Path directory) {
        this.kind = kind;
        this.directory = directory;
    }

    /** Starts all members at once and waits for the first acknowledged write. */
    public static Cluster start(ServerKind kind, int size, Tuning tuning, Path parent) throws IOException {
        return launch(kind, size, tuning, parent, List.of());
    }

    /** Starts servers that get only the CPU time which their clients leave, as if those had machines of their own. */
    public static Cluster startWithLowPriority(ServerKind kind, int size, Path parent) throws IOException {
        return launch(kind, size, Tuning.DEFAULT, parent, List.of("nice", "-n", "10"));
    }

    private static Cluster launch(ServerKind kind, int size, Tuning tuning, Path parent, List<String> wrapper)
            throws IOException {
        Files.createDirectories(parent);
        Cluster cluster = new Cluster(kind, Files.createTempDirectory(parent.toAbsolutePath(), kind.name() + "-"));
        Runtime.getRuntime().addShutdownHook(cluster.hook);
        try {
            List<Address> addresses = Address.allocate(size, cluster.directory);
            for (Address address : addresses) {
                Files.createDirectories(address.directory());
                List<String> command = new ArrayList<>(wrapper);
                command.addAll(kind.prepare(address, addresses, tuning));
                cluster.members.add(new Member(address, command));
            }
            cluster.startAll(tuning);
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private void startAll(Tuning tuning) throws IOException {
        long begin = System.nanoTime();
        for (Member member : members) {
            member.start();
        }
        while (!kind.formCluster(addresses(), tuning)) {
            awaitNextTry(begin);
        }
        int attempts = 0;
        while (!kind.write(members.get(attempts).address)) {
            awaitNextTry(begin);
            attempts = (attempts + 1) % members.size();
        }
        coldStart = Duration.ofNanos(System.nanoTime() - begin);
    }

    /** Pauses before the next attempt. Throws if a member has exited or the startup has timed out. */
    private void awaitNextTry(long begin) throws IOException {
        for (Member member : members) {
            if (!member.isAlive()) {
                throw new IOException(kind.name() + " " + member.address.id() + " exited:\n" + logTail(member));
            }
        }
        if (System.nanoTime() - begin > START_MAX.toNanos()) {
            throw new IOException(
                    kind.name() + " accepted no write within " + START_MAX + ":\n" + logTail(members.getFirst()));
        }
        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
    }

    private static String logTail(Member member) throws IOException {
        List<String> lines = Files.readAllLines(member.address.directory().resolve("log"));
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
    }

    /** Returns the time from starting the first process, with empty directories, to the first acknowledged write. */
    public Duration coldStart() {
        return coldStart;
    }

    public List<Address> addresses() {
        return members.stream().map(member -> member.address).toList();
    }

    public Path directory() {
        return directory;
    }

    /** Waits for a leader and returns its index, counted from 0. Throws if there is none within two minutes. */
    public int awaitLeader() throws IOException {
        long deadlineNanos = System.nanoTime() + START_MAX.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            for (int i = 0; i < members.size(); i++) {
                if (members.get(i).isAlive() && kind.isLeader(members.get(i).address)) {
                    return i;
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
        throw new IOException(kind.name() + " has had no leader for " + START_MAX);
    }

    /** Returns the total resource usage of all members. */
    public Usage usage() throws IOException {
        Usage sum = Usage.NONE;
        for (Member member : members) {
            sum = sum.plus(member.usage());
        }
        return sum;
    }

    /** Returns the CPU time that the running members have spent on JIT compilation. */
    public double compilerSeconds() throws IOException {
        double seconds = 0;
        for (Member member : members) {
            seconds += member.isAlive() ? Usage.compilerSeconds(member.pid()) : 0;
        }
        return seconds;
    }

    public long pid(int member) {
        return members.get(member).pid();
    }

    /** Returns whether this member accepts a write, as it must before the next fault. */
    public boolean serves(int member) {
        return kind.write(members.get(member).address);
    }

    /** Waits until every member is healthy. */
    public void awaitAllServing() throws IOException {
        long begin = System.nanoTime();
        for (int member = 0; member < members.size(); member++) {
            while (!serves(member)) {
                awaitNextTry(begin);
            }
        }
    }

    /** Transfers leadership to the next member. */
    public void transfer(int leader) throws IOException {
        Address from = members.get(leader).address;
        Address to = members.get((leader + 1) % members.size()).address;
        if (!kind.transfer(from, to)) {
            throw new IOException("leadership transfer from " + from.id() + " to " + to.id() + " was rejected");
        }
    }

    public void kill(int member) throws InterruptedException {
        members.get(member).kill();
    }

    /** Shuts a member down gracefully. */
    public void stop(int member) throws InterruptedException {
        members.get(member).stop();
    }

    /** Restarts a stopped or killed member with its existing data. */
    public void restart(int member) throws IOException {
        members.get(member).start();
    }

    public void pause(int member) throws IOException, InterruptedException {
        members.get(member).pause();
    }

    public void resume(int member) throws IOException, InterruptedException {
        members.get(member).resume();
    }

    @Override
    public void close() throws IOException {
        killAll();
        Runtime.getRuntime().removeShutdownHook(hook);
        for (Address address : addresses()) {
            Ports.release(List.of(address.clientPort(), address.peerPort(), address.electionPort()));
        }
        delete(directory);
    }

    private void killAll() {
        for (Member member : members) {
            try {
                member.kill();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Deletes a directory and its contents. */
    public static void delete(Path root) throws IOException {
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) throws IOException {
                Files.delete(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
