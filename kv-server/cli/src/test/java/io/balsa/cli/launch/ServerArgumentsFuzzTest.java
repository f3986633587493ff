package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.node.Timeouts;
import io.balsa.server.config.ServerConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/** The arguments of a server, one a line: refused in words, or a configuration that a server can run with. */
final class ServerArgumentsFuzzTest implements FuzzTest {
    private final ServerCommand command = new ServerCommand();
    private final CommandLine commandLine = new CommandLine(command);

    @Override
    public List<byte[]> examples() {
        String start = "--id\nn1\n--data-dir\ndata/n1\n";
        return List.of(
                (start
                                + "--http=127.0.0.1:8081\n--peers\nn1=127.0.0.1:9081,n2=[::1]:9082\n--preset=wan\n--heartbeat-ms=600")
                        .getBytes(StandardCharsets.UTF_8),
                (start
                                + "--join\n--raft\nh:9081\n--advertise-raft=g:1\n--election-ms=150-300\n--quota-mb=5\n--compact-mb=1\n"
                                + "--watch-mb=1\n--log-map-gb=1\n--read-leases\n--scrub=never\n--cluster-id=b\u00fccher")
                        .getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void check(byte[] input) {
        try {
            commandLine.parseArgs(new String(input, StandardCharsets.UTF_8).split("\n", -1));
            ServerConfig config = command.config();
            Timeouts timeouts = config.timeouts();
            assertThat(2L * timeouts.heartbeatMillis()).isBetween(1L, (long) timeouts.electionMillisFloor());
            assertThat(timeouts.toConfig()).isNotNull();
            assertThat(config.watchBytes()).isPositive();
        } catch (CommandLine.ParameterException | CommandLine.InitializationException refused) {
            assertThat(refused.getMessage()).isNotEmpty();
        }
    }
}
