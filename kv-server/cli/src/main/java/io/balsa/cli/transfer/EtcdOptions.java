package io.balsa.cli.transfer;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.etcd.EtcdApi;
import io.balsa.cli.etcd.Gateway;
import io.balsa.cli.support.ClientOptions;
import io.balsa.client.internal.net.TlsFiles;
import io.balsa.client.internal.support.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code balsa import} that apply only to a running etcd. Filled by picocli. */
final class EtcdOptions {
    @Option(
            names = "--target",
            paramLabel = "URL",
            description = "The etcd port of one Balsa server. Required for an import from a URL.")
    private @Nullable String target;

    @Option(
            names = "--source-cacert",
            paramLabel = "FILE",
            description = "PEM file with the CA certificates for verifying etcd. Default: the Java trust store")
    private @Nullable String authorities;

    @Option(
            names = "--source-cert",
            paramLabel = "FILE",
            description = "PEM file with the client certificate for etcd.")
    private @Nullable String certificate;

    @Option(
            names = "--source-key",
            paramLabel = "FILE",
            description = "PEM file with the private key for --source-cert. Default: the --source-cert file")
    private @Nullable String key;

    @Option(names = "--source-user", paramLabel = "NAME", description = "The user in etcd. Default: root")
    private @Nullable String user;

    @Option(
            names = "--source-password-file",
            paramLabel = "FILE",
            description = "File whose first line is the password of --source-user.")
    private @Nullable String passwordFile;

    @Option(names = "--skip-users", description = "Do not import etcd's users and roles.")
    boolean skipUsers;

    @Option(
            names = "--delete-extra",
            description = "Delete the keys that Balsa has and etcd does not, within --prefix.")
    boolean deleteExtra;

    EtcdApi source(String url, ClientOptions client) throws IOException {
        TlsFiles files = new TlsFiles(file(authorities), file(certificate), file(key == null ? certificate : key));
        require(key == null || certificate != null, "--source-key requires --source-cert");
        require(user == null || passwordFile != null, "--source-user requires --source-password-file");
        require(files.isEmpty() || isTls(url), "--source-cacert and --source-cert require an https:// URL");
        Gateway gateway = new Gateway(url, files, null, client.timeout());
        Path password = file(passwordFile);
        if (password != null) {
            String text = TextFile.decode(Files.readAllBytes(password), password.toString());
            gateway.logIn(user == null ? "root" : user, text.lines().findFirst().orElse(""));
        }
        return EtcdApi.ofEtcd(gateway);
    }

    /** Returns Balsa's etcd port, which accepts the same credentials as its native port. */
    EtcdApi target(ClientOptions client) throws IOException {
        if (target == null) {
            throw new IllegalArgumentException(
                    "an import from a URL needs --target, the URL of a Balsa server's --etcd-port");
        }
        require(
                isTls(target) || client.endpoints().stream().noneMatch(EtcdOptions::isTls),
                "--target must use https://, because --endpoints does");
        return EtcdApi.ofBalsa(new Gateway(target, client.tlsFiles(), client.token(), client.timeout()));
    }

    private static boolean isTls(String url) {
        return url.startsWith("https:");
    }

    private static @Nullable Path file(@Nullable String name) {
        Path path = name == null ? null : Arguments.file(name);
        require(path == null || (Files.isReadable(path) && !Files.isDirectory(path)), "cannot read " + name);
        return path;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
