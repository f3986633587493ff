package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Shell;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Latencies;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.LoadGenerator;
import io.balsa.benchmarks.load.LoadResult;
import io.balsa.benchmarks.load.Values;
import io.balsa.benchmarks.load.Window;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Loads the leader with wrk, which puts random keys over HTTP/1.1 in a closed loop without latency correction. */
final class Wrk implements LoadGenerator {
    private final String servers;
    private final Address leader;
    private final Load load;
    private final int valueBytes;
    private final Path directory;

    /** Creates a generator that writes its script to {@code directory}. */
    Wrk(String servers, Address leader, Load load, int valueBytes, Path directory) {
        this.servers = servers;
        this.leader = leader;
        this.load = load;
        this.valueBytes = valueBytes;
        this.directory = directory;
    }

    @Override
    public LoadResult run(Window window) throws IOException {
        LoadResult warmUp = result(execute(load.warmUp()));
        window.begins();
        String output = execute(load.measured());
        window.ends();
        return result(output).plusFailures(warmUp.failures());
    }

    private String execute(Duration duration) throws IOException {
        long seconds = Math.max(1, duration.toSeconds());
        Path script = directory.resolve("put.lua");
        Files.writeString(script, (servers.equals("etcd") ? etcdScript() : balsaScript()) + DONE);
        return Shell.output(List.of(
                "wrk",
                "-t1",
                "-c" + load.clients(),
                "-d" + seconds + "s",
                "--timeout",
                Settings.OPERATION_TIMEOUT.toSeconds() + "s",
                "-s",
                script.toString(),
                leader.clientUrl()));
    }

    private static final String DONE = """
            done = function(summary, latency, requests)
              io.write(string.format("RESULT %d %d %d %d %d %d %d %d\\n", summary.requests, summary.duration,
                summary.errors.status, summary.errors.connect + summary.errors.read + summary.errors.write +
                summary.errors.timeout, latency:percentile(50), latency:percentile(99), latency:percentile(99.9),
                latency.max))
            end
            """;

    private String balsaScript() {
        return "local value = \"" + new String(new Values(valueBytes).next(), StandardCharsets.US_ASCII) + "\"\n"
                + "request = function()\n"
                + "  return wrk.format(\"PUT\", string.format(\"/v1/kv/" + Keys.PREFIX + "%0" + Keys.DIGITS
                + "d\", math.random(0, " + (load.keys() - 1) + ")), nil, value)\nend\n";
    }

    /** Returns a script that encodes all keys in advance, because encoding one in Lua costs more than sending it. */
    private String etcdScript() {
        String value = java.util.Base64.getEncoder().encodeToString(new Values(valueBytes).next());
        return """
                local digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
                local function base64(text)
                  return (text:gsub("...", function(three)
                    local a, b, c = three:byte(1, 3)
                    local n = a * 65536 + b * 256 + c
                    local out = ""
                    for shift = 3, 0, -1 do
                      local i = math.floor(n / 64 ^ shift) %% 64
                      out = out .. digits:sub(i + 1, i + 1)
                    end
                    return out
                  end))
                end
                local bodies = {}
                local headers = {["Content-Type"] = "application/json"}
                for i = 0, %d do
                  bodies[i] = '{"key":"' .. base64(string.format("%s%%0%dd", i)) .. '","value":"%s"}'
                end
                request = function()
                  return wrk.format("POST", "/v3/kv/put", headers, bodies[math.random(0, #bodies)])
                end
                """.formatted(Math.min(load.keys(), 10_000) - 1, Keys.PREFIX, Keys.DIGITS, value);
    }

    private LoadResult result(String output) throws IOException {
        String[] numbers = output.lines()
                .filter(line -> line.startsWith("RESULT "))
                .findFirst()
                .orElseThrow(() -> new IOException("unexpected wrk output: " + output))
                .split(" ", -1);
        long requests = Long.parseLong(numbers[1]);
        double seconds = Long.parseLong(numbers[2]) / 1e6;
        long refused = Long.parseLong(numbers[3]);
        long broken = Long.parseLong(numbers[4]);
        double p50 = Long.parseLong(numbers[5]) / 1e3;
        double p99 = Long.parseLong(numbers[6]) / 1e3;
        double p999 = Long.parseLong(numbers[7]) / 1e3;
        double max = Long.parseLong(numbers[8]) / 1e3;
        Map<String, Long> failures = refused + broken == 0 ? Map.of() : Map.of("status", refused, "connection", broken);
        Latencies latencies = new Latencies(p50, p99, p999, max, p50, p99, p999);
        return new LoadResult(seconds, requests - refused, 0, failures, latencies);
    }
}
