package io.balsa.spring;

import io.balsa.client.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code balsa.*} configuration properties of the client.
 *
 * @param endpoints Server URLs. Use https for TLS.
 * @param token Authentication token.
 * @param tokenFile File that contains the authentication token. It is reloaded when it changes.
 * @param deadline Timeout of each call, including all retries.
 * @param consistency Consistency level of reads.
 * @param tls TLS settings.
 */
@ConfigurationProperties("balsa")
public record BalsaProperties(
        @DefaultValue({"http://127.0.0.1:8081", "http://127.0.0.1:8082", "http://127.0.0.1:8083"})
        List<String> endpoints,

        @Nullable String token,
        @Nullable Path tokenFile,
        @DefaultValue("5s") Duration deadline,
        @DefaultValue("linearizable") Consistency consistency,
        @DefaultValue Tls tls) {

    /**
     * The PEM files for TLS. They are reloaded when they change.
     *
     * @param trust CA certificates used to verify servers. Defaults to the JVM's trust store.
     * @param certificate Client certificate for mutual TLS.
     * @param key Unencrypted private key of the client certificate. Defaults to the certificate file.
     */
    public record Tls(
            @Nullable Path trust,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /** {@return a description that omits the token} */
    @Override
    public String toString() {
        return "balsa" + endpoints;
    }
}
