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
 * The PEM files that a client was given for TLS.
 *
 * @param authorities certificates of those whom to trust; null: whom the JVM trusts
 * @param certificate the client's own, with those between it and its authority behind it; null: none
 * @param key of that certificate
 */
public record TlsFiles(
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key) {

    public static final TlsFiles NONE = new TlsFiles(null, null, null);

    /** Which version of the files there is. Links are followed: Kubernetes replaces all files of a secret by one link. */
    List<String> versions() {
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

    /** Throws IOException, with the file's name, where one is not as it should be. */
    public SSLContext read() throws IOException {
        return ClientContext.read(authorities, certificate, key);
    }
}
