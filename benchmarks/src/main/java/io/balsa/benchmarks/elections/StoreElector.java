package io.balsa.benchmarks.elections;

/** A node with a store server and a candidate that uses the store for its election. Both crash together. */
final class StoreElector implements Elector {
    /** Creates the candidate, which may read its local server's applied state without sending a message. */
    interface Candidate {
        Recipe with(StoreServer server, StoreClient store);
    }

    private static final int CANDIDATES_START_WITHIN_MILLIS = 1_000;

    private final Machine machine;
    private final StoreServer server;
    private final StoreClient store;
    private final Recipe recipe;

    StoreElector(Machine machine, StoreDisk disk, Candidate candidate) {
        this.machine = machine;
        this.server = new StoreServer(machine, disk);
        this.store = new StoreClient(machine);
        this.recipe = candidate.with(server, store);
    }

    @Override
    public void start() {
        server.start();
        // Start at a random time, or the candidate next to the store's leader would always be fastest and win.
        machine.after(machine.random().nextInt(CANDIDATES_START_WITHIN_MILLIS), recipe::start);
    }

    @Override
    public void receive(int from, Payload payload) {
        switch (payload) {
            case StoreServer.Traffic traffic -> server.receive(traffic);
            case Calls.Response answer -> store.answered(answer);
            case Calls.Request question -> {
                StoreClient.Request request = (StoreClient.Request) question.what();
                request.work().at(server, result -> {
                    boolean isRoutine = request.isRoutine() && !StoreLabels.isNotification(result);
                    machine.send(
                            from,
                            new Calls.Response(
                                    question.number(), new StoreClient.Reply(result, isRoutine, server.leader())));
                });
            }
            default -> {}
        }
    }

    @Override
    public boolean leads() {
        return recipe.leads();
    }

    @Override
    public int leader() {
        return recipe.leader();
    }

    @Override
    public long fence() {
        return recipe.fence();
    }
}
