package io.balsa.cli.files;

import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.Collection;

/** Counts the files of a directory or prefix, all of which must fit into memory. */
public final class SizeLimit {
    private static final int FILES_MAX = 10_000;
    private static final int BYTES_MAX = 32 << 20;
    /** Markers and folder keys, of which a tree can need several for each file. */
    private static final int OTHER_KEYS_MAX = 10 * FILES_MAX;

    public static final String TEXT = FILES_MAX + " files and " + (BYTES_MAX >> 20) + " MiB";

    private final String subject;
    private int files;
    private long bytes;
    private int otherKeys;
    private long otherBytes;

    public SizeLimit(String subject) {
        this.subject = subject;
    }

    /** Counts one file, and throws if that exceeds the limit. */
    public void add(int size) throws IOException {
        files++;
        bytes += size;
        requireWithin();
    }

    public void add(KeyValue entry) throws IOException {
        if (FilePrefix.isFile(entry)) {
            add(entry.value().remaining());
        } else {
            otherKeys++;
            otherBytes += entry.value().remaining();
            requireWithin();
        }
    }

    public void addAll(Collection<KeyValue> entries) throws IOException {
        for (KeyValue entry : entries) {
            add(entry);
        }
    }

    private void requireWithin() throws IOException {
        if (files > FILES_MAX || otherKeys > OTHER_KEYS_MAX || Math.max(bytes, otherBytes) > BYTES_MAX) {
            throw new IOException(subject + " is too large: the limit is " + TEXT);
        }
    }
}
