package io.balsa.client.internal.request;

import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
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
    private boolean mayGrow;

    /** Starts with the default size. */
    public PageSize(CallOptions options) {
        this(DEFAULT, options);
    }

    PageSize(int first, CallOptions options) {
        this.size = first;
        this.mayGrow = first == DEFAULT;
        this.quickNanos = options.deadline().toNanos() / DEADLINE_DIVISOR;
    }

    /** Reads the next page with a function that receives its size. A grown page that times out is read at the default size. */
    public <P> P read(IntFunction<P> fetch) {
        long start = System.nanoTime();
        try {
            P page = fetch.apply(size);
            if (mayGrow && System.nanoTime() - start < quickNanos) {
                size = MAX;
            }
            return page;
        } catch (NotAppliedException failure) {
            if (!mayGrow || size == DEFAULT || !failure.code().equals("deadline")) {
                throw failure;
            }
            mayGrow = false; // The values have become larger, or the link slower.
            size = DEFAULT;
            return fetch.apply(size);
        }
    }
}
