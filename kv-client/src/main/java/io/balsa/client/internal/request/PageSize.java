package io.balsa.client.internal.request;

import io.balsa.client.ListQuery;
import io.balsa.client.internal.call.CallOptions;
import java.util.function.IntFunction;

/** The size of the next page of one listing. The default size grows to the servers' limit on a fast link. Not thread-safe. */
public final class PageSize {
    static final int MAX = 1_000;

    private static final int DEFAULT = ListQuery.all().pageSize();

    /** Pages grow tenfold only if one takes less than this fraction of the deadline, so that slow links keep working. */
    private static final int DEADLINE_DIVISOR = 20;

    private final long quickNanos;
    private int size;

    /** Starts with the default size. */
    public PageSize(CallOptions options) {
        this(DEFAULT, options);
    }

    PageSize(int first, CallOptions options) {
        this.size = first;
        this.quickNanos = options.deadline().toNanos() / DEADLINE_DIVISOR;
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
