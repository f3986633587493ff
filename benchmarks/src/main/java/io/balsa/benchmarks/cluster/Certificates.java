package io.balsa.benchmarks.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The server certificates of one cluster, created by {@code balsa cert} when its first server is prepared. */
public final class Certificates {
    private final List<String> balsa;

    /** Creates an issuer that runs Balsa with the command {@code balsa}. */
    Certificates(List<String> balsa) {
        this.balsa = List.copyOf(balsa);
    }

    /** Returns the PEM file with the CA certificate of the member's cluster. */
    public static Path authority(Address member) {
        return directory(member).resolve("ca.pem");
    }

    private static Path directory(Address member) {
        return member.directory().resolveSibling("certs");
    }

    /** Issues a certificate for the comma-separated {@code hosts} to each server, unless that was already done. */
    void issue(List<Address> all, String hosts) {
        Path files = directory(all.get(0));
        if (!Files.exists(files)) {
            List<String> issue = new ArrayList<>(balsa);
            issue.addAll(List.of("cert", "--dir", files.toString()));
            all.forEach(member -> issue.add(member.id() + "=" + hosts));
            Shell.firstLine(issue);
        }
    }

    static String certificate(Address member) {
        return directory(member).resolve(member.id() + ".pem").toString();
    }

    static String key(Address member) {
        return directory(member).resolve(member.id() + "-key.pem").toString();
    }
}
