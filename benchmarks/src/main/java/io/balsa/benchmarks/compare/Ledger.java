package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.driver.Reader;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Kind;
import io.balsa.cli.load.Completion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Wraps a driver to detect lost writes. It gives each put a unique key, because overwriting a key could hide a loss,
 * and remembers which puts were acknowledged. Thread-safe.
 */
final class Ledger implements Driver {
    /** Far more than one client writes in a round. */
    private static final long KEYS_PER_CLIENT = 100_000_000;

    private static final int CONCURRENT_READS = 32;
    private static final int TRIES_MAX = 60;
    private static final long PAUSE_MILLIS = 500;

    private final Driver driver;
    private final Page[] pages;

    /** The puts of one client. Its n-th put writes its n-th key. */
    private static final class Page {
        private final BitSet acknowledged = new BitSet();
        private int count;

        synchronized int next() {
            return count++;
        }

        synchronized void acknowledged(int number) {
            acknowledged.set(number);
        }

        synchronized void clear() {
            acknowledged.clear();
            count = 0;
        }

        synchronized int[] all() {
            return acknowledged.stream().toArray();
        }
    }

    Ledger(Driver driver, int clients) {
        this.driver = driver;
        this.pages = new Page[clients];
        for (int client = 0; client < clients; client++) {
            pages[client] = new Page();
        }
    }

    /** Starts again from the first keys. No operation may be in flight. */
    void clear() {
        for (Page page : pages) {
            page.clear();
        }
    }

    /** Returns the keys of all acknowledged puts. */
    List<Long> acknowledged() {
        List<Long> keys = new ArrayList<>();
        for (int client = 0; client < pages.length; client++) {
            for (int number : pages[client].all()) {
                keys.add(client * KEYS_PER_CLIENT + number);
            }
        }
        return keys;
    }

    @Override
    public boolean supports(Kind kind) {
        return kind == Kind.PUT && driver.supports(kind);
    }

    /** Starts a put of the client's next unique key, ignoring {@code key}. */
    @Override
    public void start(int client, Kind kind, long key, Completion completion) {
        Page page = pages[client];
        int number = page.next();
        driver.start(client, kind, client * KEYS_PER_CLIENT + number, new Completion() {
            /** Records the acknowledgement even if the client has timed out, since the write must still survive. */
            @Override
            public void done() {
                page.acknowledged(number);
                completion.done();
            }

            @Override
            public void conflict() {
                completion.conflict();
            }

            @Override
            public void failed(String why) {
                completion.failed(why);
            }
        });
    }

    @Override
    public void close() {
        driver.close();
    }

    /**
     * Counts the keys whose value does not start with {@code valuePrefix}. Failed reads are retried.
     *
     * @throws IOException if reads still fail after at least half a minute
     */
    static int lost(List<Long> keys, Reader reader, String valuePrefix) throws IOException, InterruptedException {
        AtomicInteger lost = new AtomicInteger();
        List<Long> unread = keys;
        for (int tries = 0; !unread.isEmpty(); tries++) {
            if (tries == TRIES_MAX) {
                throw new IOException(unread.size() + " of " + keys.size() + " keys could not be read back");
            }
            if (tries > 0) {
                Thread.sleep(PAUSE_MILLIS);
            }
            unread = read(unread, reader, valuePrefix, lost);
        }
        return lost.get();
    }

    /** Returns the keys whose reads failed. */
    @SuppressWarnings("FutureReturnValueIgnored") // The semaphore tracks completion.
    private static List<Long> read(List<Long> keys, Reader reader, String valuePrefix, AtomicInteger lost)
            throws InterruptedException {
        Semaphore permits = new Semaphore(CONCURRENT_READS);
        Queue<Long> failed = new ConcurrentLinkedQueue<>();
        for (long key : keys) {
            permits.acquire();
            reader.read(key).whenComplete((value, failure) -> {
                if (failure != null) {
                    failed.add(key);
                } else if (!value.startsWith(valuePrefix)) {
                    lost.incrementAndGet();
                }
                permits.release();
            });
        }
        permits.acquire(CONCURRENT_READS);
        return List.copyOf(failed);
    }
}
