package io.balsa.cli.files.push;

import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.plan.Difference;
import io.balsa.cli.plan.DifferencePrinter;
import io.balsa.cli.plan.Differences;
import io.balsa.cli.plan.Markers;
import io.balsa.cli.plan.Values;
import io.balsa.cli.plan.WritePlan;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which keys a push writes, deletes and keeps. */
final class PushChanges {
    private static final String EXCLUDED = "excluded";

    /** A difference, and the reason if it is left in place. */
    private record Decision(Difference difference, @Nullable String skipReason) {}

    private final FilePrefix prefix;
    private final Exclusions exclusions;
    private final boolean prune;
    private final Markers markers;
    private final List<Decision> decisions = new ArrayList<>();
    private final Set<Key> fileKeys = new HashSet<>();

    PushChanges(FilePrefix prefix, Exclusions exclusions, boolean prune, Markers markers) {
        this.prefix = prefix;
        this.exclusions = exclusions;
        this.prune = prune;
        this.markers = markers;
    }

    /** Compares two listings in key order. Throws unless the result of the push could be pulled. */
    void compare(List<KeyValue> stored, Collection<KeyValue> files) throws IOException {
        files.forEach(file -> fileKeys.add(file.key()));
        List<KeyValue> result = new ArrayList<>(files);
        Differences differences = new Differences(stored.iterator(), files.iterator());
        for (Difference next = differences.next(); next != null; next = differences.next()) {
            KeyValue extra = next.after() == null ? next.before() : null;
            if (extra == null) {
                decisions.add(new Decision(next, null));
            } else if (FilePrefix.isFile(extra) || (prune && !Markers.isMarker(extra.key()))) {
                String reason = reasonToKeep(extra);
                decisions.add(new Decision(next, reason));
                if (reason != null) {
                    result.add(extra);
                }
            }
        }
        prefix.newLimit().addAll(prefix.byName(result).values());
    }

    private @Nullable String reasonToKeep(KeyValue extra) throws IOException {
        if (isExcluded(extra)) {
            return EXCLUDED;
        }
        if (extra.lease() != 0) {
            return "no file, but it has a lease";
        }
        if (prune) {
            return null;
        }
        if (markers.cover(extra)) {
            throw new IOException("an incomplete push or rollback has written '"
                    + Values.escaped(extra.key().toString()) + "', which this push would publish; wait for that"
                    + " command, repeat it, roll back, or use --prune");
        }
        return "no file; --prune deletes it";
    }

    private boolean isExcluded(KeyValue entry) {
        String key = entry.key().text();
        return key != null && exclusions.match(key.substring(prefix.text().length()));
    }

    /** Returns whether a push leaves an entry to other clients, even with {@code --prune}. */
    boolean isForeign(KeyValue entry) {
        return !fileKeys.contains(entry.key())
                && !Markers.isMarker(entry.key())
                && (entry.lease() != 0 || isExcluded(entry));
    }

    /** Prints the changes, but not the values of excluded and {@code hidden} keys. */
    void print(DifferencePrinter printer, Set<Key> hidden) throws IOException {
        for (Decision decision : decisions) {
            String reason = decision.skipReason();
            boolean isHidden = EXCLUDED.equals(reason)
                    || hidden.contains(decision.difference().key());
            DifferencePrinter chosen = isHidden ? printer.withoutValues() : printer;
            if (reason == null) {
                chosen.print(decision.difference());
            } else {
                chosen.printSkipped(decision.difference(), reason);
            }
        }
    }

    void addTo(WritePlan plan) throws IOException {
        for (Decision decision : decisions) {
            if (decision.skipReason() == null) {
                plan.add(decision.difference());
            }
        }
    }

    long skipped() {
        return decisions.stream()
                .filter(decision -> decision.skipReason() != null)
                .count();
    }
}
