package io.balsa.spring;

import io.balsa.client.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.propertyeditors.PathEditor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

/**
 * The {@code balsa.*} configuration properties of the client.
 *
 * @param endpoints Server URLs. Use https for TLS.
 * @param token Authentication token.
 * @param tokenFile File that contains the authentication token. It is reloaded when it changes.
 * @param deadline Timeout of each call, including all retries.
 * @param consistency Consistency level of reads.
 * @param tls TLS settings.
 * @param followReplacement Whether to continue in a cluster that has replaced the original one, as after a restore.
 * @param writeSessions Whether writes are exactly-once. Without sessions, batched writes are faster.
 */
@ConfigurationProperties("balsa")
public record BalsaProperties(
        @DefaultValue({"http://127.0.0.1:8081", "http://127.0.0.1:8082", "http://127.0.0.1:8083"})
        List<String> endpoints,

        @Nullable String token,
        @Nullable Path tokenFile,
        @DefaultValue("5s") Duration deadline,
        @DefaultValue("linearizable") Consistency consistency,
        @DefaultValue Tls tls,
        @DefaultValue("true") boolean followReplacement,
        @DefaultValue("true") boolean writeSessions) {

    /**
     * The TLS settings: either an SSL bundle, or PEM files as paths or {@code classpath:} locations.
     *
     * @param trustLocation CA certificates used to verify servers. Defaults to the JVM's trust store.
     * @param certificateLocation Client certificate for mutual TLS.
     * @param keyLocation Unencrypted private key of the client certificate. Defaults to the certificate file.
     * @param bundle Name of an SSL bundle to use instead of PEM files.
     */
    public record Tls(
            @Name("trust") @Nullable String trustLocation,
            @Name("certificate") @Nullable String certificateLocation,
            @Name("key") @Nullable String keyLocation,
            @Nullable String bundle) {

        /** Treats blank values as absent. */
        public Tls {
            trustLocation = text(trustLocation);
            certificateLocation = text(certificateLocation);
            keyLocation = text(keyLocation);
            bundle = text(bundle);
        }

        /** {@return the CA certificates, which must not be inside a jar, or null} */
        public @Nullable Path trust() {
            return path(trustLocation);
        }

        /** {@return the client certificate, which must not be inside a jar, or null} */
        public @Nullable Path certificate() {
            return path(certificateLocation);
        }

        /** {@return the private key, which must not be inside a jar, or null} */
        public @Nullable Path key() {
            return path(keyLocation);
        }

        private static @Nullable String text(@Nullable String value) {
            return value == null || value.isBlank() ? null : value;
        }

        private static @Nullable Path path(@Nullable String location) {
            if (location == null) {
                return null;
            }
            PathEditor editor = new PathEditor();
            editor.setAsText(location);
            return (Path) editor.getValue();
        }
    }

    /** {@return a description that omits the token} */
    @Override
    public String toString() {
        return "balsa" + endpoints;
    }
}
