package io.balsa.cli.launch;

import io.balsa.cli.Balsa;
import io.balsa.cli.doctor.Doctor;
import io.balsa.cli.doctor.ServerPlan;
import io.balsa.cli.settings.Settings;
import io.balsa.report.health.Finding;
import io.balsa.server.check.StartupReport;
import io.balsa.server.config.ServerConfig;
import io.vertx.core.net.HostAndPort;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;

/**
 * {@code balsa doctor}. It reads server settings with the same precedence as {@code balsa server}: arguments, then
 * environment variables, then the configuration file.
 */
public final class DoctorCommand extends Doctor {
    @Override
    protected ServerPlan plan(List<String> arguments) {
        ServerCommand command = new ServerCommand();
        CommandLine line = Balsa.forSingleCommand(command).setExpandAtFiles(true);
        Settings.apply(line, arguments, System.getenv());
        try {
            line.parseArgs(arguments.toArray(String[]::new));
            ServerConfig config = command.config();
            return plan(config, command.check(config));
        } catch (CommandLine.PicocliException unusable) {
            throw new IllegalArgumentException("invalid server settings: " + unusable.getMessage(), unusable);
        }
    }

    @Override
    protected List<Finding> checkStores(Path directory) {
        return StoreCheck.run(directory);
    }

    private static ServerPlan plan(ServerConfig config, StartupReport report) {
        List<Finding> findings = new ArrayList<>();
        Map<String, String> notes = new TreeMap<>();
        for (StartupReport.Item item : report.items()) {
            if (item.severity() == StartupReport.Severity.NOTE) {
                notes.put(item.setting(), item.problem());
            } else {
                String prefix = item.severity() == StartupReport.Severity.ERROR ? "the server cannot start: " : "";
                findings.add(new Finding(item.name(), item.setting(), prefix + item.problem(), item.advice()));
            }
        }
        Map<String, String> peers = new TreeMap<>();
        config.cluster().peers().forEach((id, address) -> peers.put(id.toString(), address.host()));
        ServerConfig.Addresses addresses = config.addresses();
        return new ServerPlan(
                config.id().toString(),
                config.dataDirectory(),
                address(addresses.raft()),
                addresses.advertisedRaft().host(),
                peers,
                config.timeouts().electionMillisFloor(),
                config.store().space().minFreeBytes(),
                findings,
                notes);
    }

    private static ServerPlan.Address address(HostAndPort address) {
        return new ServerPlan.Address(address.host(), address.port());
    }
}
