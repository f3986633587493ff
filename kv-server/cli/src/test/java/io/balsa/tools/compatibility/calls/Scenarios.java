package io.balsa.tools.compatibility.calls;

import java.util.List;
import java.util.stream.Stream;

/** Every public call that reaches a server, with each of its ordinary results. {@code ScenariosTest} finds missing calls. */
final class Scenarios {
    private Scenarios() {}

    static List<Scenario> all() {
        return Stream.of(
                        KeyScenarios.writes(),
                        KeyScenarios.guardedWrites(),
                        KeyScenarios.deletes(),
                        KeyScenarios.transactions(),
                        KeyScenarios.reads(),
                        KeyScenarios.typed(),
                        KeyScenarios.watches(),
                        LockScenarios.leases(),
                        LockScenarios.locks(),
                        LockScenarios.lockQueries(),
                        LockScenarios.stepDowns(),
                        LockScenarios.elections(),
                        LockScenarios.recipes(),
                        ClusterScenarios.status(),
                        ClusterScenarios.members(),
                        ClusterScenarios.authentication(),
                        ClusterScenarios.rolesAndUsers(),
                        ClusterScenarios.pastReads(),
                        ClusterScenarios.history())
                .flatMap(List::stream)
                .toList();
    }
}
