package io.balsa.spring;

import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import java.nio.file.Path;
import org.springframework.beans.factory.ObjectProvider;

/** Applies everything but the endpoints to a client, whether it belongs to an embedded node or to an external cluster. */
record ClientSettings(
        BalsaProperties properties,
        ObjectProvider<ClientObserver> observers,
        ObjectProvider<BalsaClientCustomizer> customizers) {

    void applyTo(ClientBuilder builder) {
        builder.deadline(properties.deadline()).consistency(properties.consistency());
        if (properties.token() != null) {
            builder.token(properties.token());
        }
        if (properties.tokenFile() != null) {
            builder.tokenFile(properties.tokenFile());
        }
        addTls(properties.tls(), builder);
        observers.orderedStream().forEach(builder::observer);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    }

    private static void addTls(BalsaProperties.Tls tls, ClientBuilder builder) {
        if (tls.trust() != null) {
            builder.trust(tls.trust());
        }
        Path certificate = tls.certificate();
        if (certificate != null) {
            builder.certificate(certificate, tls.key() == null ? certificate : tls.key());
        } else if (tls.key() != null) {
            throw new IllegalArgumentException("balsa.tls.key requires balsa.tls.certificate");
        }
    }
}
