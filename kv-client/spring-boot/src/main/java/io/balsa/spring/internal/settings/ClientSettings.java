package io.balsa.spring.internal.settings;

import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.spring.BalsaClientCustomizer;
import io.balsa.spring.BalsaProperties;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.Assert;

/** Applies everything but the endpoints to a client, whether it belongs to an embedded node or to an external cluster. */
public record ClientSettings(
        BalsaProperties properties,
        ObjectProvider<SslBundles> bundles,
        ObjectProvider<ClientObserver> observers,
        ObjectProvider<BalsaClientCustomizer> customizers) {

    public void applyTo(ClientBuilder builder) {
        builder.deadline(properties.deadline())
                .consistency(properties.consistency())
                .writeSessions(properties.writeSessions())
                .followReplacement(properties.followReplacement());
        if (properties.token() != null && !properties.token().isBlank()) {
            builder.token(properties.token().strip());
        }
        if (properties.tokenFile() != null) {
            builder.tokenFile(properties.tokenFile());
        }
        addTls(properties.tls(), builder);
        observers.orderedStream().forEach(builder::observer);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    }

    private void addTls(BalsaProperties.Tls tls, ClientBuilder builder) {
        Assert.isTrue(
                tls.keyLocation() == null || tls.certificateLocation() != null,
                "balsa.tls.key requires balsa.tls.certificate");
        List<String> locations = Stream.of(tls.trustLocation(), tls.certificateLocation(), tls.keyLocation())
                .filter(Objects::nonNull)
                .toList();
        if (tls.bundle() != null) {
            Assert.isTrue(locations.isEmpty(), "balsa.tls.bundle cannot be combined with other balsa.tls properties");
            builder.sslContext(follow(bundles.getObject(), tls.bundle()));
        } else if (locations.stream().anyMatch(ClientSettings::isInJar)) {
            builder.sslContext(load(tls));
        } else {
            addFiles(tls, builder);
        }
    }

    private static boolean isInJar(String location) {
        return location.startsWith("classpath:")
                && !new DefaultResourceLoader().getResource(location).isFile();
    }

    /** Returns the current context of a bundle, which Spring Boot may reload. */
    private static Supplier<SSLContext> follow(SslBundles all, String name) {
        AtomicReference<SSLContext> context = new AtomicReference<>(contextOf(all.getBundle(name), name));
        all.addBundleUpdateHandler(name, updated -> context.set(contextOf(updated, name)));
        return () -> Objects.requireNonNull(context.get());
    }

    /** An {@link SSLContext} does not carry a bundle's options, so the client would allow what they forbid. */
    private static SSLContext contextOf(SslBundle bundle, String name) {
        Assert.isTrue(
                !bundle.getOptions().isSpecified(),
                () -> "Balsa's client cannot apply the options of the SSL bundle '" + name
                        + "'. Set balsa.tls.bundle to"
                        + " a bundle without options, and restrict protocols and ciphers with the security property"
                        + " jdk.tls.disabledAlgorithms");
        return bundle.createSslContext();
    }

    private static SSLContext load(BalsaProperties.Tls tls) {
        PemSslStoreDetails identity = PemSslStoreDetails.forCertificate(tls.certificateLocation())
                .withPrivateKey(tls.keyLocation() != null ? tls.keyLocation() : tls.certificateLocation());
        PemSslStoreDetails trust = PemSslStoreDetails.forCertificate(tls.trustLocation());
        return SslBundle.of(new PemSslStoreBundle(identity, trust)).createSslContext();
    }

    /** Passes the paths to the client, which reloads the files when they change. */
    private static void addFiles(BalsaProperties.Tls tls, ClientBuilder builder) {
        Path trust = tls.trust();
        if (trust != null) {
            builder.trust(trust);
        }
        Path certificate = tls.certificate();
        if (certificate != null) {
            builder.certificate(certificate, Objects.requireNonNullElse(tls.key(), certificate));
        }
    }
}
