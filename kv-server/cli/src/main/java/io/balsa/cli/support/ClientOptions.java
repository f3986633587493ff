package io.balsa.cli.support;

import io.balsa.base.arguments.Arguments;
import io.balsa.base.text.FileTarget;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.Consistency;
import io.balsa.client.internal.net.PlaintextPolicy;
import io.balsa.client.internal.net.TlsFiles;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.support.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options shared by all commands that connect to a cluster. Filled by picocli. */
public final class ClientOptions {
    static final String DEFAULT_ENDPOINTS = PlaintextPolicy.DEFAULT_ENDPOINTS;

    private static final String TOKEN = "BALSA_TOKEN";

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "URL",
            defaultValue = "${env:BALSA_ENDPOINTS:-" + DEFAULT_ENDPOINTS + "}",
            description =
                    "Comma-separated server URLs. Can also be set with BALSA_ENDPOINTS. Default: " + DEFAULT_ENDPOINTS)
    private List<String> endpoints = List.of();

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            defaultValue = "${env:BALSA_CACERT}",
            description = "PEM file with the CA certificates for verifying https endpoints. Can"
                    + " also be set with BALSA_CACERT. Default: the Java trust store")
    private @Nullable String authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            defaultValue = "${env:BALSA_CERT}",
            description = "PEM file with the client certificate for mutual TLS. Can also be set with BALSA_CERT.")
    private @Nullable String certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            defaultValue = "${env:BALSA_KEY}",
            description =
                    "PEM file with the private key for --cert. Can also be set with BALSA_KEY. Default: the --cert file")
    private @Nullable String key;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            defaultValue = "${env:BALSA_TOKEN_FILE}",
            description = {
                "File containing the authentication token. Can also be set with"
                        + " BALSA_TOKEN_FILE. Default: the token in BALSA_TOKEN"
            })
    private @Nullable String tokenFile;

    private @Nullable String pipedToken;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = TimeConverter.class,
            description = "Request timeout including retries, such as 500ms, 5s or 1m. Default: ${DEFAULT-VALUE}")
    private Duration timeout = Duration.ofSeconds(5);

    @Option(
            names = "--consistency",
            paramLabel = "linearizable|lease|stale",
            defaultValue = "linearizable",
            description = "Consistency level for reads. Default: ${DEFAULT-VALUE}")
    private Consistency consistency = Consistency.LINEARIZABLE;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            defaultValue = "table",
            description = "Output format. Default: ${DEFAULT-VALUE}")
    private Output output = Output.TABLE;

    /** How results are written. */
    enum Output {
        TABLE,
        JSON
    }

    /** Creates a client, which the caller must close. */
    public BalsaClient open() {
        return builder().build();
    }

    /**
     * Returns a builder configured with these options, for further customization. Its client does not follow a replaced
     * cluster, so that a job never finishes in another cluster than it began in.
     */
    public ClientBuilder builder() {
        ClientBuilder builder = BalsaClient.builder()
                .endpoints(endpoints)
                .deadline(timeout)
                .consistency(consistency)
                .followReplacement(false);
        Path trusted = file(authorities);
        if (trusted != null) {
            builder.trust(trusted);
        }
        Path certificateFile = file(certificate);
        Path keyFile = file(key);
        if (certificateFile != null) {
            builder.certificate(certificateFile, keyFile == null ? certificateFile : keyFile);
        } else if (keyFile != null) {
            throw new IllegalArgumentException("--key requires --cert");
        }
        addToken(builder, System.getenv().getOrDefault(TOKEN, ""));
        return builder;
    }

    /**
     * Passes the token from the token file or from {@value #TOKEN} to the builder. No option takes the token itself,
     * because other users can see a command line.
     */
    public void addToken(ClientBuilder builder, String variable) {
        Path file = file(tokenFile);
        if (file != null && isPipe(file)) {
            builder.token(pipedToken(file));
        } else if (file != null) {
            builder.tokenFile(file);
        } else if (!variable.isBlank()) {
            builder.token(variable.strip());
        }
    }

    private static boolean isPipe(Path file) {
        try {
            return FileTarget.of(file).kind() == FileTarget.Kind.PIPE;
        } catch (IOException unreadable) {
            return false; // Reading the file reports the cause.
        }
    }

    /** Reads a token from a pipe only once, because some commands create several clients. */
    private String pipedToken(Path pipe) {
        if (pipedToken == null) {
            pipedToken = TokenSource.of(pipe).token();
        }
        return pipedToken;
    }

    /** Returns the TLS files. Without {@code --key}, the key is read from the certificate's file. */
    public TlsFiles tlsFiles() {
        Path keyFile = file(key);
        return new TlsFiles(file(authorities), file(certificate), keyFile == null ? file(certificate) : keyFile);
    }

    /** Returns the authentication token, or null if there is none. */
    public @Nullable String token() throws IOException {
        Path file = file(tokenFile);
        String token = file == null
                ? System.getenv().getOrDefault(TOKEN, "")
                : isPipe(file) ? pipedToken(file) : TextFile.decode(Files.readAllBytes(file), file.toString());
        return token.isBlank() ? null : token.strip();
    }

    /**
     * Returns the named file, or null if the name is missing or empty, so that an empty environment variable counts as
     * unset.
     */
    private static @Nullable Path file(@Nullable String name) {
        return name == null || name.isEmpty() ? null : Arguments.file(name);
    }

    public List<String> endpoints() {
        return endpoints;
    }

    /**
     * Returns whether the endpoints are the defaults: the ports of a cluster on this machine, not all of which need be
     * in use.
     */
    public boolean hasDefaultEndpoints() {
        return String.join(",", endpoints).equals(DEFAULT_ENDPOINTS);
    }

    public Duration timeout() {
        return timeout;
    }

    /** Returns the environment variables with which a child process reaches the same servers, from any directory. */
    public Map<String, String> environment() {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("BALSA_ENDPOINTS", String.join(",", endpoints));
        variables.put("BALSA_CACERT", absolute(authorities));
        variables.put("BALSA_CERT", absolute(certificate));
        variables.put("BALSA_KEY", absolute(key));
        variables.put("BALSA_TOKEN_FILE", absolute(tokenFile));
        return variables;
    }

    private static String absolute(@Nullable String name) {
        Path file = file(name);
        return file == null ? "" : file.toAbsolutePath().toString();
    }

    public Consistency consistency() {
        return consistency;
    }

    public boolean json() {
        return output == Output.JSON;
    }

    /** Parses a duration from 1 ms to 1 hour. */
    public static final class TimeConverter implements ITypeConverter<Duration> {

        @Override
        public Duration convert(String text) {
            Duration duration = new DurationConverter().convert(text);
            if (duration.isZero() || duration.compareTo(Duration.ofHours(1)) > 0) {
                throw new TypeConversionException("the duration must be between 1ms and 1h");
            }
            return duration;
        }
    }
}
