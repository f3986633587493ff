package io.balsa.benchmarks.elections;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The faults injected into a cluster once it has a leader. */
enum Scenario {
    CRASH("the leader crashes") {
        @Override
        void strike(Faults faults) {
            faults.leader().crash();
        }
    },
    PAUSE("the leader pauses for 2 to 4 s, then resumes") {
        @Override
        void strike(Faults faults) {
            faults.leader().pause(faults.between(2_000, 4_000));
        }
    },
    PARTITION("a partition leaves the leader in the minority") {
        @Override
        void strike(Faults faults) {
            List<Integer> others = faults.others();
            int withLeader = (others.size() - 1) / 2;
            List<Integer> side = new ArrayList<>(others.subList(0, withLeader));
            side.add(faults.leader().id());
            faults.partition(side, others.subList(withLeader, others.size()));
            faults.healLater();
        }
    },
    DEAF("a follower can send messages but not receive them") {
        @Override
        void strike(Faults faults) {
            int deaf = faults.others().getFirst();
            faults.cut(faults.leader().id(), deaf);
            faults.others().forEach(other -> faults.cut(other, deaf));
            faults.healLater();
        }
    },
    MUTE("the leader can receive messages but not send them") {
        @Override
        void strike(Faults faults) {
            faults.others().forEach(other -> faults.cut(faults.leader().id(), other));
            faults.healLater();
        }
    },
    BRIDGE("only one node can reach both sides of a partition") {
        @Override
        void strike(Faults faults) {
            List<Integer> all = new ArrayList<>(faults.others());
            // Insert the leader at a random position, so that it is the bridge or on either side.
            all.add(
                    (int) (faults.between(0, all.size() + 1) / 1_000),
                    faults.leader().id());
            int bridge = all.size() / 2;
            faults.partition(all.subList(0, bridge), all.subList(bridge + 1, all.size()));
            faults.healLater();
        }
    },
    FLAP("the node with the highest ID repeatedly crashes and restarts") {
        @Override
        void strike(Faults faults) {
            long at = 0;
            for (int times = 0; times < 4; times++) {
                faults.later(at, faults.highestId()::crash);
                at += faults.between(200, 1_000);
                faults.later(at, faults.highestId()::boot);
                at += faults.between(500, 1_000);
            }
        }
    },
    LOSS("20% of messages are lost, and 10% are delayed by up to 500 ms") {
        @Override
        void strike(Faults faults) {
            faults.disturb(20, 10);
            faults.healLater();
        }
    },
    CLOCK("the leader is isolated, and its clock runs at half speed") {
        @Override
        void strike(Faults faults) {
            faults.leader().clockRuns(50);
            faults.partition(List.of(faults.leader().id()), faults.others());
            faults.healLater();
        }
    };

    private final String description;

    Scenario(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }

    abstract void strike(Faults faults);

    /** Returns the name used on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
