package io.balsa.cli.files;

import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.Collection;

/** Counts the files of a directory or prefix, all of which must fit into memory. */
public final class SizeLimit {
    private static final int FILES_MAX = 10_000;
    private static final int BYTES_MAX = 32 << 20;

    public static final String TEXT = FILES_MAX + " files and " + (BYTES_MAX >> 20) + " MiB";

    private final String subject;
    private int files;
    private long bytes;

    public SizeLimit(String subject) {
        this.subject = subject;
    }

    /** Counts one file, and throws if that exceeds the limit. */
    public void add(int size) throws IOException {
        files++;
        bytes += size;
        if (files > FILES_MAX || bytes > BYTES_MAX) {
            throw new IOException(subject + " is too large: the limit is " + TEXT);
        }
    }

    public void addAll(Collection<KeyValue> entries) throws IOException {
        for (KeyValue file : entries) {
            add(file.value().remaining());
        }
    }
}
