package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.cluster.Certificates;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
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
        Certificates certificates = Certificates.create(directory, jar);
        Path token = Files.move(Files.createTempFile(directory, "token", ""), directory.resolve("token"));
        Files.writeString(token, (UUID.randomUUID().toString() + UUID.randomUUID()).replace("-", ""));
        return Stream.concat(certificates.balsaArguments().stream(), Stream.of("--auth", "--operator-token=" + token))
                .toList();
    }

    /** Reads the files of {@link #create}, or returns {@link #NONE} for an empty name. */
    static Security read(String directory) throws IOException {
        return directory.isEmpty()
                ? NONE
                : new Security(
                        SslContextBuilder.forClient()
                                .trustManager(new Certificates(Path.of(directory))
                                        .authority()
                                        .toFile())
                                .build(),
                        Files.readString(Path.of(directory, "token")));
    }
}
