package io.balsa.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys to list or count. Queries are immutable, and each modifier returns a copy.
 *
 * @param prefix the required key prefix, or null for any
 * @param start the inclusive lower bound, or null for none
 * @param end the exclusive upper bound, or null for none
 * @param pageSize the maximum number of entries per page, at least 1
 * @param keysOnly whether to omit the values
 * @param reverse whether to list in descending key order
 * @param cursor the cursor of the previous page, or null for the first page
 */
public record ListQuery(
        @Nullable Key prefix,
        @Nullable Key start,
        @Nullable Key end,
        int pageSize,
        boolean keysOnly,
        boolean reverse,
        @Nullable String cursor) {
    private static final int PAGE_SIZE = 100;

    /**
     * Creates an instance from its components.
     *
     * @param prefix the required key prefix, or null for any
     * @param start the inclusive lower bound, or null for none
     * @param end the exclusive upper bound, or null for none
     * @param pageSize the maximum number of entries per page, at least 1
     * @param keysOnly whether to omit the values
     * @param reverse whether to list in descending key order
     * @param cursor the cursor of the previous page, or null for the first page
     */
    public ListQuery {
        if (pageSize < 1) {
            throw new IllegalArgumentException("the page size must be at least 1; got " + pageSize);
        }
    }

    /** {@return a query for all keys} */
    public static ListQuery all() {
        return new ListQuery(null, null, null, PAGE_SIZE, false, false, null);
    }

    /**
     * Selects the keys with a prefix. An empty string selects all keys.
     *
     * @param prefix the key prefix
     * @return the query
     */
    public static ListQuery prefix(String prefix) {
        return Objects.requireNonNull(prefix, "prefix is null").isEmpty() ? all() : prefix(Key.of(prefix));
    }

    /**
     * Selects the keys with a prefix.
     *
     * @param prefix the key prefix
     * @return the query
     * @see #prefix(String)
     */
    public static ListQuery prefix(Key prefix) {
        return new ListQuery(prefix, null, null, PAGE_SIZE, false, false, null);
    }

    /**
     * Selects a range of keys.
     *
     * @param start the inclusive lower bound, or null for none
     * @param end the exclusive upper bound, or null for none
     * @return the query
     */
    public static ListQuery range(@Nullable Key start, @Nullable Key end) {
        return new ListQuery(null, start, end, PAGE_SIZE, false, false, null);
    }

    /**
     * Selects a range of keys whose bounds are given as strings.
     *
     * @param start the inclusive lower bound, or null for none
     * @param end the exclusive upper bound, or null for none
     * @return the query
     */
    public static ListQuery between(@Nullable String start, @Nullable String end) {
        return range(start == null ? null : Key.of(start), end == null ? null : Key.of(end));
    }

    /**
     * Sets the page size. A server may return fewer entries. The default is 100. On a fast connection, the methods that
     * return a stream raise that size, but no other, to 1,000.
     *
     * @param size the maximum number of entries per page
     * @return the modified copy
     * @throws IllegalArgumentException if the size is less than 1
     */
    public ListQuery withPageSize(int size) {
        return new ListQuery(prefix, start, end, size, keysOnly, reverse, cursor);
    }

    /** {@return a copy of this query that omits the values} */
    public ListQuery withoutValues() {
        return new ListQuery(prefix, start, end, pageSize, true, reverse, cursor);
    }

    /** {@return a copy of this query that lists in descending key order} */
    public ListQuery reversed() {
        return new ListQuery(prefix, start, end, pageSize, keysOnly, true, cursor);
    }

    /**
     * Continues a listing after an earlier page.
     *
     * @param pageCursor the previous page's {@link Page#cursor}, or null for the first page
     * @return the modified copy
     */
    public ListQuery from(@Nullable String pageCursor) {
        return new ListQuery(prefix, start, end, pageSize, keysOnly, reverse, pageCursor);
    }
}
