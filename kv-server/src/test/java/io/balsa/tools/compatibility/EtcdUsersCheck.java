package io.balsa.tools.compatibility;

import io.balsa.process.Ports;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.Exchange;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Checks passwords and grants on one key against a release: first its server in a mixed cluster, then its command and Java client. */
final class EtcdUsersCheck {
    private static final Exchange ADD_USER =
            Exchange.of("POST /v3/auth/user/add", "{\"name\":\"app\",\"password\":\"secret\"}");
    private static final Exchange PUT_ROLE =
            Exchange.of("PUT /v1/roles/app?timeout=20s", "{\"grants\":[{\"key\":\"one\",\"rights\":[\"read\"]}]}");
    private static final Exchange GET_ROLE = Exchange.of("GET /v1/roles/app", "");

    private EtcdUsersCheck() {}

    static void run(Build released, Path releasedJar, Build current, Path work)
            throws IOException, InterruptedException {
        int[] raft = {Ports.free(), Ports.free()};
        int etcdPort = Ports.free();
        String peers = "--peers=n1=127.0.0.1:" + raft[0] + ",n2=127.0.0.1:" + raft[1];
        Path log = work.resolve("users-n2.log");
        ServerProcess first = current.server(
                "n1",
                work.resolve("users-n1"),
                work.resolve("users-n1.log"),
                Ports.free(),
                raft[0],
                peers,
                "--etcd-port=" + etcdPort);
        ServerProcess old = released.server("n2", work.resolve("users-n2"), log, Ports.free(), raft[1], peers);
        ServerProcess upgraded = current.server("n2", work.resolve("users-n2"), log, Ports.free(), raft[1], peers);
        URI etcd = URI.create("http://127.0.0.1:" + etcdPort);
        try {
            first.start();
            Build.start(old);
            for (String leader : List.of("n1", "n2")) {
                current.run(
                        work.resolve("users-transfer.log"),
                        "leader",
                        "transfer",
                        leader,
                        "--endpoints=" + first.http(),
                        "--timeout=1m");
                awaitResponse(ADD_USER, etcd, "upgrade all servers first");
            }
            old.terminate();
            Build.start(upgraded);
            awaitResponse(ADD_USER, etcd, "header");
            current.run(
                    work.resolve("users-transfer.log"),
                    "leader",
                    "transfer",
                    "n1",
                    "--endpoints=" + first.http(),
                    "--timeout=1m");
            PUT_ROLE.succeedAt(first);
            checkClients(released, releasedJar, first, work.resolve("users-roles.log"));
        } finally {
            List.of(first, old, upgraded).stream()
                    .filter(ServerProcess::isAlive)
                    .forEach(ServerProcess::kill);
        }
    }

    /** Retries while the cluster has no leader. Any other response must contain {@code text}. */
    private static void awaitResponse(Exchange request, URI server, String text)
            throws IOException, InterruptedException {
        Build.await("the response contains " + text, () -> {
            Exchange response = request.sendTo(server);
            boolean isExpected = response.responseBody().contains(text);
            if (!isExpected && response.status() != 503) {
                throw new AssertionError("unexpected response: " + response);
            }
            return isExpected;
        });
    }

    private static void checkClients(Build released, Path jar, ServerProcess server, Path log)
            throws IOException, InterruptedException {
        released.run(log, "role", "list", "--endpoints=" + server.http(), "--timeout=1m");
        if (!Files.readString(log).contains("(exact key)")) {
            throw new AssertionError("the released command does not show the grant: " + Files.readString(log));
        }
        String before = GET_ROLE.succeedAt(server).responseBody();
        readAndSaveRole(jar, server.http());
        String after = GET_ROLE.succeedAt(server).responseBody();
        if (!after.equals(before) || !after.contains("\"key\":\"one\"")) {
            throw new AssertionError("the released client changed " + before + " into " + after);
        }
    }

    private static void readAndSaveRole(Path jar, URI server) throws IOException {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
            Object builder = loader.loadClass("io.balsa.client.BalsaClient")
                    .getMethod("builder")
                    .invoke(null);
            builder.getClass().getMethod("endpoints", String[].class).invoke(builder, (Object)
                    new String[] {server.toString()});
            try (AutoCloseable client = (AutoCloseable) call(builder, "build")) {
                Object access = call(client, "access");
                Object options = Array.newInstance(loader.loadClass("io.balsa.client.CallOption"), 0);
                Object role = ((List<?>) call(access, "roles", options)).get(0);
                call(access, "putRole", role, options);
            }
        } catch (Exception failure) {
            throw new AssertionError("the released client cannot read and save the role", failure);
        }
    }

    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Stream.of(target.getClass().getMethods())
                .filter(found -> found.getName().equals(name) && found.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow();
        return method.invoke(target, arguments);
    }
}
