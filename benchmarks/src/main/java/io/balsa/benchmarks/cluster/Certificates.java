package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The PEM files of a CA, and of one certificate that all local servers present to their clients. */
public record Certificates(Path directory) {
    /** Creates the files in an empty directory, with the command {@code cert} of Balsa's server jar. */
    public static Certificates create(Path directory, Path jar) throws IOException, InterruptedException {
        Process cert = new ProcessBuilder(
                        ChildJvm.java(),
                        "-jar",
                        jar.toString(),
                        "cert",
                        "--dir",
                        directory.toString(),
                        "server=" + Address.HOST)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (cert.waitFor() != 0) {
            throw new IOException("'balsa cert' has failed");
        }
        Certificates created = new Certificates(directory);
        Files.writeString(
                created.keyAndCertificate(), Files.readString(created.key()) + Files.readString(created.certificate()));
        return created;
    }

    public Path authority() {
        return directory.resolve("ca.pem");
    }

    Path certificate() {
        return directory.resolve("server.pem");
    }

    Path key() {
        return directory.resolve("server-key.pem");
    }

    Path keyAndCertificate() {
        return directory.resolve("server-bundle.pem");
    }

    /** Returns the arguments with which Balsa's servers accept TLS, and the plain requests that control a cluster. */
    public List<String> balsaArguments() {
        return List.of("--tls-optional", "--tls-cert=" + certificate(), "--tls-key=" + key());
    }
}
