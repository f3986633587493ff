package io.balsa.benchmarks.elections;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** What a {@link Scenario} may do to a world, and whom it may do it to. */
final class Faults {
    private final World world;
    private final SplittableRandom random;
    private final int leader;
    private final List<Integer> others = new ArrayList<>();

    Faults(World world, SplittableRandom random) {
        this.world = world;
        this.random = random;
        this.leader = world.referee().leader();
        for (int node = 1; node <= world.nodes(); node++) {
            if (node != leader) {
                others.add(random.nextInt(others.size() + 1), node);
            }
        }
    }

    /** Who leads when the scenario begins. */
    Machine leader() {
        return world.machine(leader);
    }

    /** All but the leader, in any order. */
    List<Integer> others() {
        return others;
    }

    /** The one with the greatest id, which Bully and Ring prefer. */
    Machine strongest() {
        return world.machine(world.nodes());
    }

    /** What the one sends does not reach the other any more. */
    void cut(int from, int to) {
        world.network().cut(from, to);
        world.referee().linksChanged();
    }

    /** See {@link Network#disturb}. */
    void disturb(int percentLost, int percentLate) {
        world.network().disturb(percentLost, percentLate);
    }

    /** A time between the two, in milliseconds; in microseconds. */
    long between(int millisMin, int millisMax) {
        return 1_000L * random.nextInt(millisMin, millisMax);
    }

    void later(long micros, Runnable fault) {
        world.scheduler().in(micros, fault);
    }

    /** All links work again after three to five seconds: long enough for any election, and for what follows it. */
    void healLater() {
        later(between(3_000, 5_000), () -> {
            world.network().heal();
            world.referee().linksChanged();
            world.note(1, "network restored");
        });
    }

    /** Nobody of the one side reaches anybody of the other. */
    void part(List<Integer> side, List<Integer> otherSide) {
        for (int one : side) {
            for (int other : otherSide) {
                cut(one, other);
                cut(other, one);
            }
        }
    }
}
