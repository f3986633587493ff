package io.balsa.benchmarks.elections;

/**
 * The election in a ring of E. Chang and R. Roberts, "An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations of
 * Processes" (Communications of the ACM, 1979). Each process sends its number to the next one. A greater number than one's own is passed on, a
 * smaller one is not, and whoever gets his own back has the greatest of all.
 *
 * <p>The paper knows no failures: the ring is whole and all that is sent arrives. For a ring whose nodes die there is here in addition:
 * <ul>
 *   <li>Who gets no receipt within T sends to the one after the next, or a single dead node would end all elections.
 *   <li>The leader tells all others that it lives. Silence is what calls an election, and a lost message calls another one.
 *   <li>A message ends after two rounds: the process that would have ended it may be dead.
 *   <li>Of two leaders that hear each other the greater one stays, since two halves of a ring have elected one each.
 * </ul>
 */
final class Ring implements Elector {
    /** A number on its way round the ring, and how many have passed it on. */
    record Candidate(int number, int passes) implements Payload {
        @Override
        public String toString() {
            return "candidate " + number;
        }
    }

    /** The result on its way round the ring. */
    record Elected(int number, int passes) implements Payload {
        @Override
        public String toString() {
            return "elected " + number;
        }
    }

    /** What is no part of the paper's algorithm. */
    enum Sign implements Payload {
        RECEIPT("ack"),
        ALIVE("heartbeat");

        private final String label;

        Sign(String label) {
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
    private final Calls calls;
    private final Silence silence;
    private final int self;
    private int leader;

    /** Its own number, or a greater one, is on its way. */
    private boolean takesPart;

    Ring(Machine machine) {
        this.machine = machine;
        this.calls = new Calls(machine);
        this.silence = new Silence(machine, this::miss);
        this.self = machine.id();
    }

    @Override
    public void start() {
        silence.start();
        stayAlive();
    }

    private void miss() {
        if (leader != self) {
            machine.note(leader == 0 ? "has no leader" : "suspects node " + leader);
            leader = 0;
            takesPart = false;
            stand();
        }
    }

    private void stand() {
        if (!takesPart) {
            machine.callsElection();
            takesPart = true;
            pass(new Candidate(self, 0));
        }
    }

    private void pass(Payload message) {
        pass(message, self % machine.nodes() + 1);
    }

    private void pass(Payload message, int next) {
        if (next == self) {
            take(message); // All others are dead, as far as known: the ring is this node alone.
        } else {
            calls.call(next, message, Timing.ANSWER, receipt -> {}, () -> pass(message, next % machine.nodes() + 1));
        }
    }

    @Override
    public void receive(int from, Payload payload) {
        if (payload instanceof Calls.Answer answer) {
            calls.answered(answer);
        } else if (payload instanceof Calls.Question question) {
            machine.send(from, new Calls.Answer(question.number(), Sign.RECEIPT));
            take(question.what());
        } else if (from >= leader) {
            leader = from;
            silence.heard();
        }
    }

    private void take(Payload message) {
        if (message instanceof Candidate candidate) {
            take(candidate);
        } else if (message instanceof Elected elected && elected.number() != self) {
            follow(elected.number());
            if (elected.passes() < 2 * machine.nodes()) {
                pass(new Elected(elected.number(), elected.passes() + 1));
            }
        }
    }

    private void take(Candidate candidate) {
        if (candidate.number() == self) {
            machine.note("receives its own ID, leads");
            follow(self);
            pass(new Elected(self, 0));
        } else if (candidate.number() < self) {
            stand(); // The smaller number goes no further; this one's own does, once.
        } else if (candidate.passes() < 2 * machine.nodes()) {
            takesPart = true;
            pass(new Candidate(candidate.number(), candidate.passes() + 1));
        }
    }

    private void follow(int elected) {
        leader = elected;
        takesPart = false;
        silence.heard();
    }

    private void stayAlive() {
        if (leader == self) {
            for (int other = 1; other <= machine.nodes(); other++) {
                if (other != self) {
                    machine.send(other, Sign.ALIVE);
                }
            }
        }
        machine.after(Timing.HEARTBEAT, this::stayAlive);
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
