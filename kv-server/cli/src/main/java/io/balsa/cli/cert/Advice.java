package io.balsa.cli.cert;

import java.io.IOException;
import java.io.PrintWriter;
import java.security.cert.X509Certificate;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;

/** Prints the purpose and expiry date of each certificate, and the command-line options for using it. */
final class Advice {
    private final PemDirectory files;
    private final PrintWriter out;

    Advice(PemDirectory files, PrintWriter out) {
        this.files = files;
        this.out = out;
    }

    void print(List<Subject> subjects) throws IOException {
        print("ca", "certificate authority (CA)");
        for (Subject subject : subjects) {
            print(subject.name(), subject.isServer() ? String.join(", ", subject.hosts()) : "client certificate");
        }
        List<Subject> servers = subjects.stream().filter(Subject::isServer).toList();
        if (!servers.isEmpty()) {
            out.println();
            out.println("Each server needs its own certificate, its private key and " + files.certificate("ca") + ":");
            for (Subject server : servers) {
                String id = server.name().matches("n[1-9][0-9]*") ? " --id " + server.name() : "";
                out.println("  balsa server" + id + options(server, "--tls-cert", "--tls-key", "--tls-ca") + " ...");
            }
        }
        List<Subject> clients =
                subjects.stream().filter(subject -> !subject.isServer()).toList();
        if (!clients.isEmpty()) {
            out.println();
            out.println("Clients, whose certificates log in if the servers have --tls-client-login:");
            for (Subject client : clients) {
                out.println("  balsa status" + options(client, "--cert", "--key", "--cacert")
                        + " --endpoints https://HOST:PORT,...");
            }
        }
        out.println();
        out.println("Keep " + files.key("ca") + " secret: anyone who has it can impersonate any server or client.");
        out.flush();
    }

    private void print(String name, String purpose) throws IOException {
        X509Certificate certificate = Objects.requireNonNull(files.readCertificate(name), name);
        out.println(files.certificate(name) + " expires on " + expiryDate(certificate) + ": " + purpose);
    }

    static LocalDate expiryDate(X509Certificate certificate) {
        return LocalDate.ofInstant(certificate.getNotAfter().toInstant(), ZoneOffset.UTC);
    }

    private String options(Subject subject, String certificate, String key, String authority) {
        return " " + certificate + " " + files.certificate(subject.name())
                + " " + key + " " + files.key(subject.name())
                + " " + authority + " " + files.certificate("ca");
    }
}
