package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Compares the settings that must be equal on all members. A server that does not report a setting is skipped. */
final class SharedSettings {
    private SharedSettings() {}

    static List<Finding> differences(Collection<Observations.Report> reports) {
        Map<String, Map<String, String>> bySetting = new TreeMap<>();
        for (Observations.Report report : reports) {
            JsonObject settings = report.status().object("sharedSettings");
            for (String name : settings.values().keySet()) {
                bySetting
                        .computeIfAbsent(name, _ -> new TreeMap<>())
                        .put(report.status().text("id"), settings.text(name));
            }
        }
        return bySetting.entrySet().stream()
                .filter(setting ->
                        setting.getValue().values().stream().distinct().count() > 1)
                .map(setting -> difference("--" + setting.getKey(), setting.getValue()))
                .toList();
    }

    private static Finding difference(String option, Map<String, String> byServer) {
        return new Finding(
                "settings-differ",
                option,
                "the setting differs between the servers: "
                        + byServer.entrySet().stream()
                                .map(server -> server.getKey() + " " + server.getValue())
                                .collect(Collectors.joining(", ")),
                "Set " + option + " alike on all servers, and restart the changed ones one at a time.");
    }
}
