package io.balsa.spring;

import io.balsa.client.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What the client is made of.
 *
 * @param endpoints URLs of the servers; https for TLS
 * @param token By which the servers know this application, where access is limited
 * @param tokenFile File that holds the token; read again when it has changed
 * @param deadline Time after which a call ends, whatever happens
 * @param consistency How fresh reads are
 * @param tls Files for TLS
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
     * Files for TLS, all of them PEM. They are read again when they have changed.
     *
     * @param trust Certificates of the authorities whose servers are trusted; by default those that the JVM trusts
     * @param certificate Certificate that is shown to the servers, if they want one
     * @param key Private key of the certificate, PEM without a password
     */
    public record Tls(
            @Nullable Path trust,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /** Without the token. */
    @Override
    public String toString() {
        return "balsa" + endpoints;
    }
}
