package io.balsa.cli.cert;

import io.balsa.base.arguments.Arguments;
import io.balsa.base.arguments.OptionRange;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa cert}. */
@Command(
        name = "cert",
        mixinStandardHelpOptions = true,
        description = {
            "Create TLS certificates, and a certificate authority (CA) to sign them if none exists.",
            "For each name, the command writes NAME.pem and NAME-key.pem. A server certificate is valid for"
                    + " the given hosts and for localhost. Existing files are replaced only with --renew."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa cert n1=10.0.0.1 n2=10.0.0.2,db2.example.org n3=10.0.0.3",
            "  balsa cert --client ada --client backup   # add client certificates",
            "  balsa cert --renew n1 n2 n3               # same hosts, valid for one year"
        })
public final class CertCommand implements Callable<Integer> {
    private static final String AUTHORITY = "ca";
    private static final int DAYS_MAX = 36_500;

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(
            paramLabel = "NAME=HOST[,HOST]",
            arity = "0..*",
            description = "Server name, followed by the host names and IP addresses for its certificate.")
    private List<String> servers = List.of();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description = "Create a client certificate for this user. This option can be"
                    + " repeated. Default: 'client' when a new CA is created")
    private List<String> clients = List.of();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "certs",
            converter = Arguments.Directory.class,
            description = "Directory for the certificates and keys. Default: ${DEFAULT-VALUE}")
    private Path directory = Path.of("certs");

    @Option(
            names = "--renew",
            description = "Replace the named certificates and their keys, preserving file ownership and permissions.")
    private boolean renew;

    @Option(
            names = "--days",
            paramLabel = "DAYS",
            defaultValue = "365",
            description =
                    "Validity period of new certificates, limited by the expiry of the CA. Default: ${DEFAULT-VALUE}")
    private int days = 365;

    @Option(
            names = "--ca-days",
            paramLabel = "DAYS",
            defaultValue = "3650",
            description = "Validity period of a new CA. Default: ${DEFAULT-VALUE}")
    private int authorityDays = 3_650;

    @Override
    public Integer call() throws IOException {
        OptionRange.within("--days", days, 1, DAYS_MAX);
        OptionRange.within("--ca-days", authorityDays, 1, DAYS_MAX);
        PemDirectory files = new PemDirectory(directory);
        X509Certificate authority = files.readCertificate(AUTHORITY);
        if (authority == null && files.hasKey(AUTHORITY)) {
            throw new IllegalArgumentException(files.key(AUTHORITY) + " exists without its certificate, "
                    + files.certificate(AUTHORITY) + "; restore the certificate, or choose another --dir");
        }
        List<Subject> wanted = wanted(files, authority == null);
        List<Subject> missing = new ArrayList<>();
        for (Subject subject : wanted) {
            if (renew || !hasCertificate(subject, files, authority)) {
                missing.add(subject);
            }
        }
        if (!missing.isEmpty()) {
            createCertificates(missing, files, authority);
        }
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        new Advice(files, line.getOut()).print(wanted);
        if (renew && authority == null) {
            line.getErr()
                    .println(
                            "balsa: warning: " + directory + " had no CA, so a new one was created. An existing cluster"
                                    + " does not trust it; to renew for that cluster, pass the --dir that holds its CA");
        }
        return 0;
    }

    private List<Subject> wanted(PemDirectory files, boolean isNew) throws IOException {
        List<Subject> wanted = new ArrayList<>();
        for (String typed : servers) {
            Subject subject = Subject.server(typed);
            X509Certificate earlier = typed.indexOf('=') < 0 ? files.readCertificate(subject.name()) : null;
            wanted.add(earlier == null ? subject : Subject.of(subject.name(), earlier));
        }
        clients.forEach(name -> wanted.add(Subject.client(name)));
        if (isNew && clients.isEmpty()) {
            wanted.add(Subject.client("client"));
        }
        Set<String> names = new HashSet<>();
        for (Subject subject : wanted) {
            if (!names.add(subject.name())) {
                throw new IllegalArgumentException("'" + subject.name() + "' is specified twice");
            }
        }
        if (wanted.isEmpty()) {
            throw new IllegalArgumentException("specify at least one server, such as n1=10.0.0.1, or --client NAME");
        }
        return wanted;
    }

    /** Returns whether a suitable certificate exists. Throws if the directory has a conflicting certificate or key. */
    private static boolean hasCertificate(Subject subject, PemDirectory files, @Nullable X509Certificate authority)
            throws IOException {
        X509Certificate present = files.readCertificate(subject.name());
        String why;
        if (present == null) {
            if (!files.hasKey(subject.name())) {
                return false;
            }
            why = files.key(subject.name()) + " already exists";
        } else if (authority == null || !isSignedBy(authority, present)) {
            why = files.certificate(subject.name()) + " already exists and is signed by another CA";
        } else if (!subject.isCoveredBy(present)) {
            why = files.certificate(subject.name()) + " already exists and is for other hosts";
        } else {
            return true;
        }
        throw new IllegalArgumentException(why + "; use --renew to replace it");
    }

    private static boolean isSignedBy(X509Certificate authority, X509Certificate signed) {
        try {
            signed.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException another) {
            return false;
        }
    }

    /** Creates the certificates. No file is written until all of them have been generated. */
    private void createCertificates(List<Subject> missing, PemDirectory files, @Nullable X509Certificate present)
            throws IOException {
        Map<String, IssuedCertificate> issued = new LinkedHashMap<>();
        try (Keytool keytool = new Keytool()) {
            IssuedCertificate authority;
            if (present == null) {
                authority = keytool.createAuthority(authorityDays);
                issued.put(AUTHORITY, authority);
            } else {
                authority = new IssuedCertificate(present, files.readKey(AUTHORITY, present));
                keytool.useAuthority(authority);
            }
            X509Certificate signer = authority.certificate();
            long left = Instant.now().until(signer.getNotAfter().toInstant(), ChronoUnit.DAYS);
            if (left < 1) {
                throw new IOException(files.certificate(AUTHORITY) + " expires on " + Advice.expiryDate(signer)
                        + "; create a new CA in another --dir");
            }
            for (Subject subject : missing) {
                issued.put(subject.name(), keytool.create(subject, (int) Math.min(days, left)));
            }
        }
        for (Map.Entry<String, IssuedCertificate> each : issued.entrySet()) {
            files.write(each.getKey(), each.getValue());
        }
    }
}
