package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import java.util.ArrayList;
import java.util.List;

/** Checks that every request gets exactly one response, unless its server crashes. */
final class ResponseTracker {
    /** The response that a process owes for an accepted request. */
    static final class Expected {
        private final SimulatedServer server;
        private final SimulatedServer.Incarnation process;
        private final String request;
        private boolean responded;

        private Expected(SimulatedServer server, SimulatedServer.Incarnation process, String request) {
            this.server = server;
            this.process = process;
            this.request = request;
        }

        void markResponded() {
            require(!responded, "ExactlyOneResponse", "%s responded to %s twice", server.id, request);
            require(
                    server.process() == process,
                    "ExactlyOneResponse",
                    "%s responded to %s after crashing",
                    server.id,
                    request);
            responded = true;
        }
    }

    private final List<Expected> expected = new ArrayList<>();

    Expected expect(SimulatedServer server, SimulatedServer.Incarnation process, String request) {
        Expected response = new Expected(server, process, request);
        expected.add(response);
        return response;
    }

    /** Fails if a process that is still running owes a response. */
    void checkAllResponded() {
        for (Expected response : expected) {
            require(
                    response.responded || response.server.process() != response.process,
                    "ExactlyOneResponse",
                    "%s never responded to %s",
                    response.server.id,
                    response.request);
        }
    }
}
