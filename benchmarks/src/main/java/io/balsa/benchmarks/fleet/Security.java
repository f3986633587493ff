package io.balsa.benchmarks.fleet;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The TLS context and the token with which instances connect.
 *
 * @param tls null for plain connections
 * @param token empty if authentication is off
 */
record Security(@Nullable SslContext tls, String token) {
    static final Security NONE = new Security(null, "");

    /** Writes a certificate and a token to a new directory, and returns the arguments with which all servers use them. */
    static List<String> create(Path directory, Path jar) throws IOException, InterruptedException {
        String java = ProcessHandle.current().info().command().orElse("java");
        Process cert = new ProcessBuilder(
                        java, "-jar", jar.toString(), "cert", "--dir", directory.toString(), "server=127.0.0.1")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (cert.waitFor() != 0) {
            throw new IOException("'balsa cert' has failed");
        }
        Path token = Files.move(Files.createTempFile(directory, "token", ""), directory.resolve("token"));
        Files.writeString(token, (UUID.randomUUID().toString() + UUID.randomUUID()).replace("-", ""));
        // Only the benchmark's own few requests are plain.
        return List.of(
                "--tls-optional",
                "--tls-cert=" + directory.resolve("server.pem"),
                "--tls-key=" + directory.resolve("server-key.pem"),
                "--auth",
                "--operator-token=" + token);
    }

    /** Reads the files of {@link #create}, or returns {@link #NONE} for an empty name. */
    static Security read(String directory) throws IOException {
        return directory.isEmpty()
                ? NONE
                : new Security(
                        SslContextBuilder.forClient()
                                .trustManager(Path.of(directory, "ca.pem").toFile())
                                .build(),
                        Files.readString(Path.of(directory, "token")));
    }
}
