package io.balsa.cli.transfer;

import static io.balsa.cli.transfer.TransferServer.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.process.Ports;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Imports from a real etcd and a real Consul, which listen only on loopback. */
@Tag("on-demand")
@Timeout(300)
final class OtherSystemsImportTest {
    /** Arguments depend on the locale, so the keys here are ASCII. The recorded samples cover the others. */
    private static final Map<String, String> DATA =
            Map.of("app/binary", "00fffe0d0a", "app/color", hex("blue"), "app/text", hex("Grüße 世界"));

    @TempDir
    private Path directory;

    private final List<Process> servers = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (Process server : servers) {
            server.destroyForcibly().waitFor();
        }
    }

    @Test
    void importsOutputOfARealEtcd() throws Exception {
        assumeInstalled("etcd");
        assumeInstalled("etcdctl");
        String url = "http://127.0.0.1:" + Ports.free();
        String peer = "http://127.0.0.1:" + Ports.free();
        start("etcd --listen-client-urls " + url + " --advertise-client-urls " + url + " --listen-peer-urls " + peer
                + " --initial-advertise-peer-urls " + peer + " --initial-cluster default=" + peer);
        String etcdctl = "etcdctl --command-timeout 1m --dial-timeout 1m --endpoints " + url;
        putData(etcdctl + " put %s");
        String lease = run(etcdctl + " lease grant 3600", "").split(" ", -1)[1];
        run(etcdctl + " put app/worker 7 --lease " + lease, "");
        String get = etcdctl + " get app/ --prefix -w json";
        try (TransferServer balsa = new TransferServer(directory.resolve("balsa"))) {
            balsa.load(run(get + " --limit 2", ""), "--leased=skip").failed(2, "--limit");
            balsa.load(run(get + " --keys-only", ""), "--leased=skip").failed(2, "--keys-only");
            assertThat(balsa.load(run(get, ""), "--leased=skip").succeeded().err())
                    .contains("skipping 1 key with a lease");
            assertThat(balsa.contents()).isEqualTo(DATA);
            assertThat(balsa.load(run(get + " --order DESCEND", ""), "--leased", "1h")
                            .succeeded()
                            .out())
                    .contains("1 created", "3 unchanged");
            assertThat(balsa.client.get("app/worker").orElseThrow().lease()).isPositive();
        }
    }

    @Test
    void importsOutputOfARealConsul() throws Exception {
        assumeInstalled("consul");
        int port = Ports.free();
        Files.writeString(directory.resolve("consul.json"), """
                {"disable_update_check":true, "connect":{"enabled":false},
                 "ports":{"http":%d, "serf_lan":%d, "server":%d, "serf_wan":-1, "dns":-1, "grpc":-1}}
                """.formatted(port, Ports.free(), Ports.free()));
        start("consul agent -dev -bind 127.0.0.1 -client 127.0.0.1 -config-file consul.json");
        String address = " -http-addr 127.0.0.1:" + port;
        putData("consul kv put" + address + " %s -");
        try (TransferServer balsa = new TransferServer(directory.resolve("balsa"));
                InputStream api = URI.create("http://127.0.0.1:" + port + "/v1/kv/?recurse")
                        .toURL()
                        .openStream()) {
            String whileLocked = run("consul lock -shell=false" + address + " job consul kv export" + address, "");
            assertThat(balsa.load(whileLocked, "--leased=skip").succeeded().err())
                    .contains("skipping 1 key with a lease");
            assertThat(balsa.contents()).isEqualTo(DATA);
            assertThat(balsa.load(api.readAllBytes(), "--leased=skip")
                            .succeeded()
                            .out())
                    .contains("0 created", "3 unchanged");
        }
    }

    private static void assumeInstalled(String program) {
        assumeTrue(
                Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
                program + " is not installed");
    }

    private ProcessBuilder command(String words) {
        ProcessBuilder command = new ProcessBuilder(words.split(" ", -1))
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("errors").toFile()));
        command.environment().put("ETCDCTL_API", "3");
        return command;
    }

    private void start(String words) throws IOException {
        servers.add(
                command(words).redirectOutput(ProcessBuilder.Redirect.DISCARD).start());
    }

    /** Retries until the server is ready. */
    private void putData(String put) {
        DATA.forEach((key, value) ->
                await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> run(put.formatted(key), value)));
    }

    private String run(String words, String inputHex) throws IOException, InterruptedException {
        Process process = command(words).start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(HexFormat.of().parseHex(inputHex));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("%s: %s", words, Files.readString(directory.resolve("errors")))
                .isZero();
        return output;
    }
}
