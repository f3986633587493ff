package io.balsa.client.internal.request;

import io.balsa.client.CompactedException;
import io.balsa.client.Consistency;
import io.balsa.client.ForbiddenException;
import io.balsa.client.KeyCount;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Listing;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnauthenticatedException;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.ExceptionFactory;
import io.balsa.client.internal.call.ReadSeries;
import io.balsa.client.internal.protocol.KeyPage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lists a range at one revision: reads all pages, and then the keys that have changed meanwhile, until all pages of such
 * a pass have the same revision (ADR 50). Each instance is used once, by one thread.
 */
public final class ConsistentListing {
    static final int PASSES_MAX = 10;

    /** Each of three servers behind a load balancer can fail one attempt before it enlarges its buffer. */
    static final int ATTEMPTS_MAX = 4;

    /** The approximate heap of an entry, without its key and value. */
    private static final int ENTRY_BYTES = 160;

    private static final String REMEDY =
            "; list a smaller range, read at a revision with history on, or scan the keys without that guarantee";

    /** The lowest and highest revision among the pages of one pass. */
    private record Pass(long oldest, long newest) {
        boolean isOneRevision() {
            return oldest == newest;
        }
    }

    private final ReadSeries reads;
    private final ExceptionFactory exceptions;
    private final ListQuery query;
    private final PageSize pageSize;
    private final CallOptions options;
    /** A stale read could return an older state than the pages before it. */
    private final CallOptions linearizable;

    private final Collection<KeyValue> entries;
    private final boolean areEntriesInMemory;
    private final long bytesMax;

    private boolean mayReadStale;
    private long bytes;
    private long newestEntry;

    /**
     * @param buffer holds the pages, or null to keep them in memory
     * @param bytesMax the limit for what is kept in memory
     */
    public ConsistentListing(
            Calls calls, ListQuery query, CallOptions options, @Nullable Collection<KeyValue> buffer, long bytesMax) {
        this.reads = new ReadSeries(calls);
        this.exceptions = calls.exceptions();
        this.query = Objects.requireNonNull(query, "query is null");
        this.pageSize = PageSize.whole(query.pageSize(), options);
        this.options = options;
        this.mayReadStale = options.consistency() == Consistency.LINEARIZABLE;
        this.linearizable = options.withConsistency(Consistency.LINEARIZABLE);
        this.entries = buffer == null ? new ArrayList<>() : buffer;
        this.areEntriesInMemory = buffer == null;
        this.bytesMax = bytesMax;
    }

    public static long defaultBytesMax() {
        return Runtime.getRuntime().maxMemory() / 4;
    }

    public Listing read() {
        for (int attempt = 1; ; attempt++) {
            // A count ignores the cursor.
            KeyCalls.Counted counted =
                    attempt > 1 && query.cursor() == null ? reads.await(KeyCalls.counted(query, linearizable)) : null;
            clear();
            Pass pages = pass(attempt == 1 ? this::quickPage : this::page, this::keep);
            if (pages.isOneRevision()) {
                return new Listing(pages.newest(), entries.stream());
            }
            if (counted != null && isUnchangedSince(counted, pages)) {
                return new Listing(counted.revision(), entries.stream());
            }
            try {
                return catchUp(pages, new ListingChanges(query.reverse()));
            } catch (NotAppliedException failure) {
                if (!lacksChanges(failure)) {
                    throw failure;
                }
                if (attempt == ATTEMPTS_MAX) {
                    return readWithChanges();
                }
            }
        }
    }

    /** Reads the changes after every page. That doubles the requests, but the buffer need only span two of them. */
    private Listing readWithChanges() {
        clear();
        ListingChanges changes = new ListingChanges(query.reverse());
        Pass[] last = {new Pass(Long.MAX_VALUE, Long.MAX_VALUE)};
        try {
            var _ = pass(this::page, page -> {
                keep(page);
                last[0] = readChanges(Math.min(last[0].oldest(), page.revision()), changes);
            });
            return catchUp(last[0], changes);
        } catch (NotAppliedException failure) {
            throw lacksChanges(failure)
                    ? tooBusy("the servers cannot report what has changed during the listing", failure)
                    : failure;
        }
    }

    private void clear() {
        entries.clear();
        bytes = 0;
        newestEntry = 0;
    }

    /** Every key that is not newer than the count existed then, so a deletion would leave too few of them. */
    private boolean isUnchangedSince(KeyCalls.Counted counted, Pass pages) {
        return counted.count().equals(new KeyCount(entries.size(), false))
                && newestEntry <= counted.revision()
                && pages.oldest() >= counted.revision();
    }

    /** Returns whether the server's buffer was too short, or the server or a proxy does not accept {@code since}. */
    private static boolean lacksChanges(NotAppliedException failure) {
        return failure instanceof CompactedException || failure.code().equals("bad_request");
    }

    private Listing catchUp(Pass pages, ListingChanges changes) {
        Pass last = pages;
        for (int passes = 0; !last.isOneRevision(); passes++) {
            if (passes == PASSES_MAX) {
                throw tooBusy("the keys change faster than they can be read", null);
            }
            last = readChanges(last.oldest(), changes);
        }
        return new Listing(last.newest(), changes.applyTo(entries.iterator()));
    }

    private Pass readChanges(long since, ListingChanges changes) {
        return pass(
                cursor -> reads.await(
                        KeyCalls.changes(query.withPageSize(PageSize.MAX).from(cursor), since, linearizable)),
                page -> {
                    page.items().forEach(item -> charge(bytes(item) - bytes(changes.put(item))));
                    page.deleted().forEach(key -> charge(-bytes(changes.delete(key))));
                });
    }

    private Pass pass(Function<@Nullable String, KeyPage> fetch, Consumer<KeyPage> keep) {
        long oldest = Long.MAX_VALUE;
        long newest = Long.MIN_VALUE;
        String cursor = query.cursor();
        do {
            KeyPage page = fetch.apply(cursor);
            keep.accept(page);
            oldest = Math.min(oldest, page.revision());
            newest = Math.max(newest, page.revision());
            cursor = page.cursor();
        } while (cursor != null);
        return new Pass(oldest, newest);
    }

    /**
     * Only the first page needs a quorum. A later one either has its revision, or the linearizable passes of changes correct it.
     * A server that is far behind can fail those, so the next attempt does without this.
     */
    private KeyPage quickPage(@Nullable String cursor) {
        if (mayReadStale && !Objects.equals(cursor, query.cursor())) {
            try {
                return page(cursor, options.withConsistency(Consistency.STALE));
            } catch (UnauthenticatedException | ForbiddenException _) {
                mayReadStale = false; // The server may not know a new token or permission yet.
            }
        }
        return page(cursor);
    }

    private KeyPage page(@Nullable String cursor) {
        return page(cursor, options);
    }

    private KeyPage page(@Nullable String cursor, CallOptions read) {
        return pageSize.read(
                size -> reads.await(KeyCalls.keyPage(query.withPageSize(size).from(cursor), read)));
    }

    private void keep(KeyPage page) {
        for (KeyValue item : page.items()) {
            newestEntry = Math.max(newestEntry, item.modRevision());
            charge(areEntriesInMemory ? bytes(item) : 0);
        }
        entries.addAll(page.items());
    }

    private static long bytes(@Nullable KeyValue entry) {
        return entry == null
                ? 0
                : ENTRY_BYTES + entry.key().bytes().length + entry.value().remaining();
    }

    private void charge(long more) {
        bytes += more;
        if (bytes > bytesMax) {
            throw new NotAppliedException(
                    "listing_too_large",
                    "list: failed: a listing of one revision needs more than " + (bytesMax >> 20)
                            + " MiB of memory, a quarter of the heap" + REMEDY);
        }
    }

    private NotAppliedException tooBusy(String reason, @Nullable NotAppliedException cause) {
        return exceptions.notApplied(
                "listing_too_busy",
                "list: failed to reach one revision: " + reason + (cause == null ? "" : " (" + cause.getMessage() + ")")
                        + REMEDY,
                cause == null ? List.of() : cause.attempts(),
                cause);
    }
}
