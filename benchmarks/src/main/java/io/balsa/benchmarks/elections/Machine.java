package io.balsa.benchmarks.elections;

import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one node runs on: a clock, a network card and the process of the moment. It may crash, stand still and go on, and its clock may
 * be wrong. What was due while it stood still happens when it wakes, in the same order.
 */
final class Machine {
    private static final int RIGHT_PERCENT = 100;

    private final World world;
    private final int id;
    private final SplittableRandom random;
    private final Supplier<Elector> program;
    private @Nullable Elector process;
    private int crashes;
    private long pausedUntilMicros;
    private long reign;

    private int clockPercent = RIGHT_PERCENT;
    private long clockMicros;
    private long clockReadAtMicros;

    /** @param installed makes the program that starts at each boot, with the disk that outlives it */
    Machine(World world, int id, SplittableRandom random, Function<Machine, Supplier<Elector>> installed) {
        this.world = world;
        this.id = id;
        this.random = random;
        this.program = installed.apply(this);
    }

    int id() {
        return id;
    }

    /** How many nodes there are; they are called 1, 2, 3 and so on. */
    int nodes() {
        return world.nodes();
    }

    /** This machine's own: what others draw does not change it. */
    SplittableRandom random() {
        return random;
    }

    void boot() {
        Elector started = program.get();
        process = started;
        world.note(id, "starts");
        run(crashes, started::start);
    }

    void crash() {
        if (process != null) {
            process = null;
            crashes++;
            world.note(id, "dies");
            world.referee().look(this);
        }
    }

    /** Nothing runs here for so long. */
    void pause(long micros) {
        pausedUntilMicros = world.scheduler().nowMicros() + micros;
        world.note(id, "paused");
        world.referee().look(this);
        world.scheduler().at(pausedUntilMicros, () -> {
            world.note(id, "wakes");
            world.referee().look(this);
        });
    }

    private boolean isAwake() {
        return process != null && world.scheduler().nowMicros() >= pausedUntilMicros;
    }

    /** From now on the clock shows so many seconds while a hundred pass. */
    void clockRuns(int percent) {
        clockMicros = nowMicros();
        clockReadAtMicros = world.scheduler().nowMicros();
        clockPercent = percent;
    }

    /** By this machine's clock. */
    long nowMicros() {
        return clockMicros + (world.scheduler().nowMicros() - clockReadAtMicros) * clockPercent / RIGHT_PERCENT;
    }

    /** Does this later, by this machine's clock, unless the process has ended by then. */
    void after(long millis, Runnable action) {
        afterMicros(millis * 1_000, action);
    }

    void afterMicros(long micros, Runnable action) {
        int life = crashes;
        world.scheduler().in(micros * RIGHT_PERCENT / clockPercent, () -> run(life, action));
    }

    private void run(int life, Runnable action) {
        if (life != crashes || process == null) {
            return;
        }
        if (isAwake()) {
            action.run();
            world.referee().look(this);
        } else {
            world.scheduler().at(pausedUntilMicros, () -> run(life, action));
        }
    }

    void send(int to, Payload payload) {
        world.send(id, to, payload);
    }

    /** A message has come in. */
    void deliver(int from, Payload payload) {
        Elector receiver = process;
        if (receiver != null) {
            run(crashes, () -> receiver.receive(from, payload));
        }
    }

    /** This node asks to be the leader, which others may hear of. */
    void callsElection() {
        world.referee().called();
    }

    /** For the picture. */
    void note(String what) {
        world.note(id, what);
    }

    Standing standing() {
        if (process == null) {
            return Standing.DOWN;
        }
        return !isAwake() ? Standing.PAUSED : leads() ? Standing.LEADS : Standing.FOLLOWS;
    }

    boolean leads() {
        Elector running = process;
        return running != null && isAwake() && running.leads();
    }

    int leader() {
        Elector running = process;
        return running != null && isAwake() ? running.leader() : 0;
    }

    /** Begins to work as the leader, for as long as it takes itself for one: looks, works, sends what came of it, and looks again. */
    void reign(long number) {
        reign = number;
        work(number);
    }

    private void work(long number) {
        Elector running = process;
        if (running == null || !running.leads() || number != reign) {
            return;
        }
        long fence = running.fence();
        after(Timing.WORK, () -> {
            world.order(id, number, fence);
            work(number);
        });
    }
}
