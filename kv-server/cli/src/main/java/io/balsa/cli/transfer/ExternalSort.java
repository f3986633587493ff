package io.balsa.cli.transfer;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Sorts entries by key in bounded memory, using temporary files. Entries with the same key keep their order. */
final class ExternalSort implements Closeable {
    private static final int RUN_BYTES = 4 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 100;

    /**
     * The number of sorted runs merged at once. A merge holds one entry of each in memory, and an entry can have 1 MiB.
     */
    private static final int FAN_IN = 8;

    private static final Comparator<Entry> BY_KEY = Comparator.comparing(Entry::key, Arrays::compareUnsigned);

    private record Head(Entry entry, int run, Spool.Cursor rest) {}

    private final int runBytes;
    private final List<Entry> buffer = new ArrayList<>();

    /** Sorted runs, oldest first. */
    private final List<Spool> runs = new ArrayList<>();

    private long bufferBytes;
    private long spills;

    ExternalSort() {
        this(RUN_BYTES);
    }

    ExternalSort(int runBytes) {
        this.runBytes = runBytes;
    }

    void add(Entry entry) throws IOException {
        buffer.add(entry);
        bufferBytes += entry.key().length + entry.value().length + ENTRY_OVERHEAD_BYTES;
        if (bufferBytes >= runBytes) {
            spill();
        }
    }

    /** Delivers all entries in order. No entries may be added afterwards. */
    void forEach(Entry.Sink sink) throws IOException {
        spill();
        merge(runs, sink);
    }

    private void spill() throws IOException {
        Spool run = new Spool();
        runs.add(run);
        buffer.sort(BY_KEY);
        for (Entry entry : buffer) {
            run.add(entry);
        }
        buffer.clear();
        bufferBytes = 0;
        // Merge every FAN_IN runs of one level into a run of the next level, so that only runs of similar size are
        // merged.
        for (long count = ++spills; count % FAN_IN == 0; count /= FAN_IN) {
            Spool merged = new Spool();
            runs.add(merged);
            List<Spool> newest = runs.subList(runs.size() - 1 - FAN_IN, runs.size() - 1);
            merge(newest, merged::add);
            discard(newest);
        }
    }

    private static void merge(List<Spool> sorted, Entry.Sink sink) throws IOException {
        PriorityQueue<Head> heads =
                new PriorityQueue<>(Comparator.comparing(Head::entry, BY_KEY).thenComparingInt(Head::run));
        for (int run = 0; run < sorted.size(); run++) {
            advance(heads, run, sorted.get(run).read());
        }
        for (Head head = heads.poll(); head != null; head = heads.poll()) {
            sink.accept(head.entry());
            advance(heads, head.run(), head.rest());
        }
    }

    private static void advance(PriorityQueue<Head> heads, int run, Spool.Cursor cursor) throws IOException {
        Entry next = cursor.next();
        if (next != null) {
            heads.add(new Head(next, run, cursor));
        }
    }

    private static void discard(List<Spool> spools) throws IOException {
        for (Spool spool : spools) {
            spool.close();
        }
        spools.clear();
    }

    @Override
    public void close() throws IOException {
        discard(runs);
    }
}
