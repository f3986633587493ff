package io.balsa.cli.transfer;

import io.balsa.base.json.JsonLine;
import io.balsa.cli.etcd.EtcdKey;
import io.balsa.cli.etcd.KeyPages;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Progress;
import io.balsa.cli.support.Table;
import io.balsa.client.Key;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/** Prints and counts the findings of an import from a running etcd, one on each line. */
final class MigrationReport {
    private static final int SHOWN_MAX = 10;
    private static final int KEY_CHARS_MAX = 200;

    /** The first word of a line. Only a dry run lists more than a few findings of an abridged kind. */
    enum Kind {
        /** A key or lease above Balsa's limits. */
        OVERSIZED(false),
        /** A user, role or permission that Balsa cannot represent. */
        UNSUPPORTED(false),
        /** Keys in etcd's v2 store. */
        V2(false),
        PASSWORD(false),
        NOTE(false),
        CONFLICT(true),
        OVERWRITE(true),
        DELETE(true),
        /** A difference between Balsa and what was read from etcd. */
        MISMATCH(true),
        /** A change in etcd since it was read. */
        CHANGED(true);

        private final boolean isAbridged;

        Kind(boolean isAbridged) {
            this.isAbridged = isAbridged;
        }
    }

    /** Prints a line as text or as JSON. */
    interface Printer {
        void print(String text, JsonLine.Members members) throws IOException;
    }

    final Printer printer;
    final Progress progress;
    final boolean dryRun;

    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

    MigrationReport(Printer printer, Progress progress, boolean dryRun) {
        this.printer = printer;
        this.progress = progress;
        this.dryRun = dryRun;
    }

    static String quoted(byte[] key) {
        return "'" + (key.length == 0 ? "" : Table.cell(Key.of(key).toString(), KEY_CHARS_MAX)) + "'";
    }

    /** Names a lease as etcdctl does. */
    static String lease(long id) {
        return "lease " + Long.toString(id, 16);
    }

    void add(Kind kind, EtcdKey key, String detail) throws IOException {
        add(kind, "key " + quoted(key.key()), detail);
    }

    void add(Kind kind, String subject, String detail) throws IOException {
        if (counts.merge(kind, 1L, Long::sum) <= SHOWN_MAX || dryRun || !kind.isAbridged) {
            printer.print(ExitCodes.oneLine(String.format("%-11s  %s: %s", Json.word(kind), subject, detail)), json -> {
                json.writeStringProperty("finding", Json.word(kind));
                json.writeStringProperty("subject", subject);
                json.writeStringProperty("detail", detail);
            });
        }
    }

    long count(Kind kind) {
        return counts.getOrDefault(kind, 0L);
    }

    /** Returns the same keys, and prints progress as they are read. */
    EtcdKey.Cursor tracked(String label, KeyPages keys) {
        long[] done = {0};
        return () -> {
            EtcdKey key = keys.next();
            if (key != null) {
                progress.update(label, ++done[0], keys.count());
            }
            return key;
        };
    }
}
