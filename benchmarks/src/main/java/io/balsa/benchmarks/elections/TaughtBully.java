package io.balsa.benchmarks.elections;

/**
 * The Bully algorithm as most textbooks teach it and most programs have it. A node that misses the leader asks all above it at once; each that
 * lives answers, and asks those above itself. Who gets no answer within T tells all that he leads. That takes one T instead of one for each dead
 * node, and n² messages instead of n.
 *
 * <p>A leader tells all the time that he lives. Whoever hears that of a smaller node calls an election: so two leaders do not last once they
 * hear each other, and a strong node that comes back always takes over.
 */
final class TaughtBully implements Elector {
    /** What nodes tell each other. */
    enum Message implements Payload {
        ELECTION("election"),
        ANSWER("alive"),
        COORDINATOR("coordinator"),
        ALIVE("heartbeat");

        private final String label;

        Message(String label) {
            this.label = label;
        }

        @Override
        public boolean isRoutine() {
            return this == ALIVE;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    private final Machine machine;
    private final Silence silence;
    private final int self;
    private int leader;

    /** It has called an election of which it does not know the leader yet: it calls no other one meanwhile. */
    private boolean takesPart;

    /** Nobody greater has answered. */
    private boolean mayWin;

    /** Counts this node's elections. */
    private long election;

    TaughtBully(Machine machine) {
        this.machine = machine;
        this.silence = new Silence(machine, this::miss);
        this.self = machine.id();
    }

    @Override
    public void start() {
        silence.start();
        election();
        stayAlive();
    }

    private void miss() {
        if (leader != self) {
            machine.note(leader == 0 ? "has no leader" : "suspects node " + leader);
            leader = 0;
            takesPart = false;
            election();
        }
    }

    private void election() {
        if (takesPart) {
            return;
        }
        machine.callsElection();
        takesPart = true;
        mayWin = true;
        long asked = ++election;
        for (int above = self + 1; above <= machine.nodes(); above++) {
            machine.send(above, Message.ELECTION);
        }
        // The greatest waits, too, though nobody can answer. If it led at once, those who hear so would call the next
        // election when a message of
        // this one still reaches them, and so on: with 25 nodes these are hundreds of thousands of messages.
        machine.after(Timing.ANSWER, () -> {
            if (takesPart && mayWin && asked == election) {
                lead();
            }
        });
    }

    private void lead() {
        takesPart = false;
        leader = self;
        machine.note("leads");
        tellAll(Message.COORDINATOR);
    }

    private void tellAll(Message message) {
        for (int other = 1; other <= machine.nodes(); other++) {
            if (other != self) {
                machine.send(other, message);
            }
        }
    }

    private void stayAlive() {
        if (leader == self) {
            tellAll(Message.ALIVE);
        }
        machine.after(Timing.HEARTBEAT, this::stayAlive);
    }

    @Override
    public void receive(int from, Payload payload) {
        switch ((Message) payload) {
            case ELECTION -> {
                machine.send(from, Message.ANSWER);
                election();
            }
            case ANSWER ->
                mayWin = false; // Someone greater lives, and will lead; or silence will call the next election.
            case COORDINATOR, ALIVE -> {
                if (from < self) {
                    election();
                } else if (from >= leader || payload == Message.COORDINATOR) {
                    leader = from;
                    takesPart = false;
                    silence.heard();
                }
            }
        }
    }

    @Override
    public boolean leads() {
        return leader == self;
    }

    @Override
    public int leader() {
        return leader;
    }
}
