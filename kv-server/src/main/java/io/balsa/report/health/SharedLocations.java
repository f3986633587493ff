package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds a node or zone with several voters whose loss would stop the cluster. A voter that reports no location
 * is assumed to share none.
 */
final class SharedLocations {
    static final String NODE = "shared-node";
    static final String ZONE = "shared-zone";

    private final List<JsonObject> working;
    private final int majority;

    /** Creates the check for the statuses of the voters that can help commit. */
    SharedLocations(List<JsonObject> working, int majority) {
        this.working = working;
        this.majority = majority;
    }

    /** Returns the finding about a node, or else about a zone. A cluster within one zone is taken to be deliberate. */
    Optional<Finding> finding() {
        Map<String, List<String>> zones = votersBy("zone");
        return critical(NODE, "node", votersBy("nodeName"), "Run each server on a separate node.")
                .or(() -> zones.size() < 2
                        ? Optional.empty()
                        : critical(ZONE, "zone", zones, "Spread the servers evenly over three zones."));
    }

    private Map<String, List<String>> votersBy(String field) {
        return working.stream()
                .filter(status -> !status.text(field).isEmpty())
                .collect(Collectors.groupingBy(
                        status -> status.text(field),
                        TreeMap::new,
                        Collectors.mapping(status -> status.text("id"), Collectors.toList())));
    }

    private Optional<Finding> critical(String name, String kind, Map<String, List<String>> voters, String remedy) {
        return voters.entrySet().stream()
                .filter(location -> location.getValue().size() > 1
                        && working.size() - location.getValue().size() < majority)
                .findFirst()
                .map(location -> new Finding(
                        name,
                        kind + " " + location.getKey(),
                        "its loss would stop the cluster, because it runs " + String.join(", ", location.getValue()),
                        remedy));
    }
}
