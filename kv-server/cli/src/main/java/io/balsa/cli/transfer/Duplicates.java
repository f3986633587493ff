package io.balsa.cli.transfer;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Finds repeated keys in an unsorted file by sorting a copy. */
final class Duplicates {
    private final BitSet repeats = new BitSet();
    private @Nullable Entry first;

    private Duplicates() {}

    /**
     * Returns the numbers of the entries that exactly repeat an earlier one.
     *
     * @throws InvalidFileException if two entries with the same key differ
     */
    static BitSet find(Spool entries) throws IOException {
        Duplicates duplicates = new Duplicates();
        try (ExternalSort sorted = new ExternalSort()) {
            entries.forEach(sorted::add);
            sorted.forEach(duplicates::check);
        }
        return duplicates.repeats;
    }

    private void check(Entry entry) {
        if (first == null || !Arrays.equals(first.key(), entry.key())) {
            first = entry;
            return;
        }
        boolean sameValue = Arrays.equals(first.value(), entry.value());
        if (!sameValue || first.leased() != entry.leased()) {
            throw new InvalidFileException(entry.describe() + ": the same key has a different "
                    + (sameValue ? "lease" : "value") + " at " + first.position() + "; remove one of them");
        }
        repeats.set(entry.position().number());
    }
}
