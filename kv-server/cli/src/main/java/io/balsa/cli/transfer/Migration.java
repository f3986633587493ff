package io.balsa.cli.transfer;

import io.balsa.cli.etcd.EtcdApi;
import io.balsa.cli.etcd.GatewayException;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Progress;
import io.balsa.cli.transfer.MigrationReport.Kind;
import io.balsa.client.Access;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.HistoryStatus;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.kv.Password;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.function.Consumer;

/** One import from a running etcd: it reads, plans, writes and verifies. */
final class Migration {
    /** The options that select what is read and what may be replaced. */
    record Choices(String prefix, boolean skipOversized, boolean skipUsers, boolean overwrite, boolean deleteExtra) {}

    private static final CallOption LATEST = CallOption.consistency(Consistency.LINEARIZABLE);
    private static final String WRONG_TARGET = "--target is not an etcd port of the Balsa cluster at --endpoints";

    private final EtcdApi etcd;
    private final EtcdApi target;
    private final BalsaClient client;
    private final Choices choices;
    private final byte[] prefix;
    private final MigrationReport report;
    private final Consumer<String> errors;

    private Accounts accounts = Accounts.NONE;
    private boolean hasWritten;

    Migration(
            EtcdApi etcd,
            EtcdApi target,
            BalsaClient client,
            Choices choices,
            MigrationReport report,
            Consumer<String> errors) {
        this.etcd = etcd;
        this.target = target;
        this.client = client;
        this.choices = choices;
        this.prefix = choices.prefix().getBytes(StandardCharsets.UTF_8);
        this.report = report;
        this.errors = errors;
    }

    /** Returns the exit code. */
    int run() {
        try (EtcdSnapshot snapshot = new EtcdSnapshot(prefix, report);
                KeyPlan plan = new KeyPlan(snapshot, report, choices.overwrite(), choices.deleteExtra())) {
            return migrate(snapshot, plan);
        } catch (IOException | NotAppliedException | UnknownOutcomeException failure) {
            return stop(ExitCodes.of(failure), String.valueOf(failure.getMessage()));
        }
    }

    private int migrate(EtcdSnapshot snapshot, KeyPlan plan) throws IOException {
        read(snapshot, checkTarget());
        plan.compare(snapshot.keysToImport(), report.tracked("keys compared", target.keys(prefix)));
        Accounts newAccounts = planAccounts();
        if (report.dryRun) {
            summarize(snapshot, plan);
        }
        if (report.count(Kind.OVERSIZED) > 0 && !choices.skipOversized()) {
            return stop(
                    ExitCodes.USAGE,
                    "some keys or leases exceed Balsa's limits; use --skip-oversized to import the others");
        }
        if (report.count(Kind.V2) > 0 && prefix.length == 0) {
            return stop(
                    ExitCodes.USAGE,
                    "v2 keys would be left behind; move their clients to v3 and restart etcd with --enable-v2=false,"
                            + " or select v3 keys with --prefix");
        }
        if (report.count(Kind.CONFLICT) > 0) {
            return stop(ExitCodes.CONDITION_FAILED, "conflicts with data in Balsa: " + report.count(Kind.CONFLICT));
        }
        if (report.dryRun) {
            return ExitCodes.OK;
        }

        hasWritten = true;
        new RevisionFloor(snapshot.revision()).apply(client);
        checkTarget(); // Two new clusters have equal revisions until now.
        newAccounts.writeTo(client.access());
        plan.apply(target);

        verify(snapshot);
        if (report.count(Kind.CHANGED) > 0) {
            errors.accept(
                    "etcd changed during the import; stop its clients, and run the import again with --overwrite --delete-extra");
            return ExitCodes.CONDITION_FAILED;
        }
        if (report.count(Kind.MISMATCH) > 0) {
            return stop(
                    ExitCodes.CONDITION_FAILED, "Balsa differs from etcd; no client may use either during the import");
        }
        summarize(snapshot, plan);
        return ExitCodes.OK;
    }

    /** Checks that the target has Balsa's revision, so that swapped URLs cannot overwrite etcd. Returns its cluster ID. */
    private String checkTarget() throws IOException {
        long before = client.history().status(LATEST).revision();
        EtcdApi.Header header = target.header(prefix);
        HistoryStatus after = client.history().status(LATEST);
        if (header.revision() < before || header.revision() > after.revision()) {
            throw new IllegalArgumentException(WRONG_TARGET);
        }
        return header.clusterId();
    }

    private void read(EtcdSnapshot snapshot, String targetId) throws IOException {
        try {
            if (etcd.header(prefix).clusterId().equals(targetId)) {
                throw new IllegalArgumentException("the source and --target have the same cluster ID");
            }
            if (!choices.skipUsers()) {
                accounts = EtcdAccounts.read(etcd, (subject, reason) -> report.add(Kind.UNSUPPORTED, subject, reason));
            }
            snapshot.read(etcd);
            if (etcd.mayHaveV2Keys()) {
                report.add(Kind.V2, "etcd's v2 store", "it has keys or denies access, and is not imported");
            }
            if (snapshot.size() == 0) {
                report.add(
                        Kind.NOTE,
                        "source",
                        "it has no keys; check the URL and --prefix, and whether its clients use the v2 API");
            }
        } catch (GatewayException failure) {
            throw new IOException(failure.getMessage() + advice(failure), failure);
        }
    }

    private static String advice(GatewayException failure) {
        if (failure.is(GatewayException.Reason.NO_CREDENTIALS)) {
            return "; pass --source-password-file";
        }
        if (failure.is(GatewayException.Reason.DENIED)) {
            return "; use a --source-user with the role root, or --prefix and --skip-users";
        }
        return failure.is(GatewayException.Reason.COMPACTED) ? "; stop etcd's clients, and run the import again" : "";
    }

    /** Returns the roles and users to write, and reports those that Balsa defines differently. */
    private Accounts planAccounts() throws IOException {
        Accounts existing = Accounts.of(client.access());
        Accounts needed = accounts.without(existing);
        Set<String> different = needed.subjects();
        different.retainAll(existing.subjects());
        for (String subject : different) {
            if (choices.overwrite()) {
                report.add(Kind.OVERWRITE, subject, "it has other permissions in Balsa");
            } else {
                report.add(
                        Kind.CONFLICT, subject, "it has other permissions in Balsa; use --overwrite or --skip-users");
            }
        }
        return needed;
    }

    private void verify(EtcdSnapshot snapshot) throws IOException {
        Verification verification = new Verification(snapshot, etcd, report);
        verification.checkBalsa(target);
        for (String subject : accounts.without(Accounts.of(client.access())).subjects()) {
            report.add(Kind.MISMATCH, subject, "it is missing or different in Balsa");
        }
        verification.checkEtcd();
        if (!choices.skipUsers() && !accounts.equals(EtcdAccounts.read(etcd, (subject, reason) -> {}))) {
            report.add(Kind.CHANGED, "users and roles", "edited in etcd");
        }
    }

    private void reportAccess(EtcdSnapshot snapshot) throws IOException {
        Access access = client.access();
        Accounts existing = Accounts.of(access);
        for (String user : accounts.users().keySet()) {
            if (!existing.users().containsKey(user)
                    || access.tokens(user).stream()
                            .noneMatch(token -> token.label().equals(Password.DETAILS.label()))) {
                report.add(
                        Kind.PASSWORD,
                        "user '" + user + "'",
                        "set it with 'etcdctl user passwd', unless the user has a certificate");
            }
        }
        boolean authenticates = access.whoAmI().enabled();
        if (!authenticates && !accounts.users().isEmpty()) {
            report.add(Kind.NOTE, "authentication", "it is off in Balsa until you run 'etcdctl auth enable'");
        } else if (authenticates && !snapshot.leases().isEmpty()) {
            report.add(
                    Kind.NOTE,
                    "authentication",
                    "only operators can renew leases that are imported while it is on in Balsa");
        }
    }

    private void summarize(EtcdSnapshot snapshot, KeyPlan plan) throws IOException {
        boolean dryRun = report.dryRun;
        reportAccess(snapshot);
        report.add(Kind.NOTE, "revisions", new RevisionFloor(snapshot.revision()).describe(dryRun));
        report.add(
                Kind.NOTE, "metadata", "keys get new revisions and version 1, and leases restart with their full TTL");
        if (plan.expiring > 0) {
            report.add(Kind.NOTE, Progress.keys(plan.expiring), "only in Balsa, with a lease that etcd does not have");
        }
        long skipped = snapshot.size() - plan.created - plan.overwritten - plan.unchanged - plan.conflicts;
        String verdict = snapshot.size() == 0 ? "empty source: " : "verified: ";
        String text = (dryRun ? "dry run: " : verdict)
                + Progress.number(plan.created) + (dryRun ? " to create, " : " created, ")
                + Progress.number(plan.overwritten) + (dryRun ? " to overwrite, " : " overwritten, ")
                + Progress.number(report.count(Kind.DELETE)) + (dryRun ? " to delete, " : " deleted, ")
                + Progress.number(plan.unchanged) + " unchanged, " + Progress.number(skipped) + " skipped; bytes: "
                + Progress.number(plan.bytes) + ", leases: "
                + Progress.number(snapshot.leases().size())
                + ", users: " + accounts.users().size() + ", roles: "
                + accounts.roles().size();
        report.printer.print(text, json -> {
            json.writeStringProperty("format", "etcd");
            json.writeBooleanProperty("dryRun", dryRun);
            json.writeNumberProperty("created", plan.created);
            json.writeNumberProperty("overwritten", plan.overwritten);
            json.writeNumberProperty("deleted", report.count(Kind.DELETE));
            json.writeNumberProperty("unchanged", plan.unchanged);
            json.writeNumberProperty("skipped", skipped);
            json.writeNumberProperty("conflicts", report.count(Kind.CONFLICT));
            json.writeNumberProperty("bytes", plan.bytes);
            json.writeNumberProperty("leases", snapshot.leases().size());
            json.writeNumberProperty("users", accounts.users().size());
            json.writeNumberProperty("roles", accounts.roles().size());
            json.writeNumberProperty("sourceRevision", snapshot.revision());
        });
    }

    private int stop(int exitCode, String problem) {
        errors.accept(problem
                + (hasWritten
                        ? "; the import is incomplete: fix the cause and run it again"
                        : "; nothing was written"));
        return exitCode;
    }
}
