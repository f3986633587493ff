package io.balsa.cli.transfer;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code balsa import} that select and convert the entries of a file. Filled by picocli. */
final class FileOptions {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Import only keys with this prefix.")
    String prefix = "";

    @Option(
            names = "--leased",
            paramLabel = "skip|permanent|TTL",
            converter = LeasePolicy.Converter.class,
            description =
                    "How to import a file's keys that had a lease: skip them, make them permanent, or give each a new"
                            + " TTL such as 10m. Required if there are such keys.")
    @Nullable
    LeasePolicy leased;

    @Option(
            names = "--skip-oversized",
            description = "Skip and list entries whose key or value is too large, instead of failing.")
    boolean skipOversized;

    @Option(
            names = "--allow-empty-values",
            description = "Accept etcd output in which all values are empty, as they are with --keys-only.")
    boolean allowEmptyValues;

    /** Returns the policy for a validated file, which has no leased keys unless the user has chosen one. */
    LeasePolicy leasePolicy() {
        return leased == null ? LeasePolicy.SKIP : leased;
    }
}
