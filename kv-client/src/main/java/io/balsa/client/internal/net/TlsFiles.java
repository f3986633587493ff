package io.balsa.client.internal.net;

import io.balsa.client.internal.pem.ClientContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The client's PEM files for TLS.
 *
 * @param authorities the trusted CA certificates, or null for the JVM's trust store
 * @param certificate the client certificate followed by its intermediates, or null for none
 * @param key the private key of the client certificate
 */
public record TlsFiles(
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key) implements TlsSource {

    public static final TlsFiles NONE = new TlsFiles(null, null, null);

    public boolean isEmpty() {
        return authorities == null && certificate == null && key == null;
    }

    /**
     * Returns a fingerprint of each file for change detection. It follows symbolic links, because Kubernetes updates a
     * secret by replacing a link.
     */
    @Override
    public List<String> version() {
        List<String> versions = new ArrayList<>();
        Stream.of(authorities, certificate, key).filter(Objects::nonNull).forEach(file -> {
            try {
                BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
                versions.add(found.lastModifiedTime() + " " + found.size() + " " + found.fileKey());
            } catch (IOException unreadable) {
                versions.add(unreadable.toString());
            }
        });
        return versions;
    }

    @Override
    public SSLContext read() throws IOException {
        return ClientContext.read(authorities, certificate, key);
    }

    @Override
    public String trusted() {
        return authorities == null ? "the JVM's trust store" : authorities.toString();
    }

    @Override
    public ClientCertificate clientCertificate() {
        return certificate == null ? ClientCertificate.ABSENT : ClientCertificate.PRESENT;
    }
}
