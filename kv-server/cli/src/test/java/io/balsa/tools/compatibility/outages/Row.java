package io.balsa.tools.compatibility.outages;

import java.util.List;
import java.util.Locale;

/**
 * A kind of application and the fault that it must get through.
 *
 * @param seconds how long the fault lasts for idle instances; the other trials end it when they have their result
 */
record Row(Kind kind, Fault fault, int seconds) {
    enum Kind {
        /** See {@link IdleTrial}. */
        IDLE,
        /** See {@link WaiterTrial}. */
        WAITER,
        /** See {@link PutTrial}. */
        PUT
    }

    /** Returns all rows, the longest first, so that the clusters that share them finish at about the same time. */
    static List<Row> all() {
        return List.of(
                idle(Fault.DOWN, 120),
                idle(Fault.NO_QUORUM, 120),
                idle(Fault.NO_QUORUM, 60),
                idle(Fault.HEALTHY, 30),
                idle(Fault.SLOW, 30),
                new Row(Kind.WAITER, Fault.HUNG, 0),
                new Row(Kind.WAITER, Fault.CUT, 0),
                idle(Fault.DOWN, 20),
                idle(Fault.NO_QUORUM, 20),
                idle(Fault.HUNG, 20),
                idle(Fault.CUT, 20),
                idle(Fault.DOWN, 4),
                idle(Fault.NO_QUORUM, 4),
                idle(Fault.SLOW, 4),
                idle(Fault.HUNG, 4),
                idle(Fault.CUT, 4),
                new Row(Kind.PUT, Fault.KILLED, 0),
                new Row(Kind.PUT, Fault.HUNG, 0));
    }

    static Row idle(Fault fault, int seconds) {
        return new Row(Kind.IDLE, fault, seconds);
    }

    String name() {
        return (kind + "/" + fault).toLowerCase(Locale.ROOT).replace('_', '-')
                + (kind == Kind.IDLE ? "/" + seconds + "s" : "");
    }

    boolean outlastsTtl() {
        return seconds > IdleTrial.TTL.toSeconds();
    }

    Figures run(FaultInjector faults) throws Exception {
        faults.cluster.startAll();
        return switch (kind) {
            case IDLE -> IdleTrial.run(this, faults);
            case WAITER -> WaiterTrial.run(this, faults);
            case PUT -> PutTrial.run(this, faults);
        };
    }
}
