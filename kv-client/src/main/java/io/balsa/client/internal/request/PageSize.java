package io.balsa.client.internal.request;

import io.balsa.client.ListQuery;
import io.balsa.client.internal.call.CallOptions;
import java.time.Duration;
import java.util.function.IntFunction;

/** The size of the next page of one listing. The default size grows to the servers' limit on a fast link. Not thread-safe. */
public final class PageSize {
    /** The size of a query that sets none. */
    public static final int DEFAULT = ListQuery.all().pageSize();

    static final int MAX = 1_000;

    /** Pages grow tenfold only if one takes less than this fraction of the deadline, so that slow links keep working. */
    private static final int WHOLE_DIVISOR = 20;

    /**
     * The same for a scan, which must also work if its values become larger. The largest page, of 2 MiB, has about 500 times the
     * bytes of 100 tiny entries, and so takes at most half of the deadline.
     */
    private static final int LAZY_DIVISOR = 1_000;

    private final long quickNanos;
    private int size;

    private PageSize(int first, Duration quick) {
        this.size = first;
        this.quickNanos = quick.toNanos();
    }

    /** Returns the size for a listing that reads all of its pages at once. */
    static PageSize whole(int first, CallOptions options) {
        return new PageSize(first, options.deadline().dividedBy(WHOLE_DIVISOR));
    }

    /** Returns the size for a listing that reads its pages on demand. */
    public static PageSize lazy(int first, CallOptions options) {
        return new PageSize(first, options.deadline().dividedBy(LAZY_DIVISOR));
    }

    /** Reads the next page with a function that receives its size. */
    public <P> P read(IntFunction<P> fetch) {
        long start = System.nanoTime();
        P page = fetch.apply(size);
        if (size == DEFAULT && System.nanoTime() - start < quickNanos) {
            size = MAX;
        }
        return page;
    }
}
