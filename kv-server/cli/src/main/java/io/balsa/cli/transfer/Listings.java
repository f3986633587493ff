package io.balsa.cli.transfer;

import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Listing;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.UnaryOperator;

/**
 * Lists keys at one revision for a command, however many they are.
 *
 * @param alternatives what the user can type if the listing exceeds a limit
 */
public record Listings(BalsaClient client, String alternatives) {
    private static final int PAGE_SIZE = 1_000;

    /** Consumes a listing, which is readable only during the call. */
    public interface Reader<I, R> {
        R read(I listing) throws IOException;
    }

    public <R> R all(ListQuery query, Reader<Listing, R> reader) throws IOException {
        return read(query, buffer -> buffer, reader);
    }

    /** Counts the keys of a query. That takes far less space than listing them. */
    public long count(ListQuery query) throws IOException {
        return read(
                query.withoutValues(),
                CompressedKeys::new,
                listing -> listing.entries().count());
    }

    static boolean exceedsLimit(NotAppliedException failure) {
        return failure.code().startsWith("listing_");
    }

    private <R> R read(ListQuery query, UnaryOperator<Collection<KeyValue>> encoding, Reader<Listing, R> reader)
            throws IOException {
        try (ListingBuffer buffer = new ListingBuffer()) {
            return reader.read(client.listWithBuffer(query.withPageSize(PAGE_SIZE), encoding.apply(buffer)));
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        } catch (NotAppliedException failure) {
            throw exceedsLimit(failure)
                    ? new NotAppliedException(failure.code(), failure.getMessage() + ": " + alternatives)
                    : failure;
        }
    }

    /** Lists the first {@code limit} keys of a query that has no bounds, without reading all the others. */
    public <R> R first(long limit, ListQuery query, Reader<Iterator<KeyValue>, R> reader) throws IOException {
        if (limit <= PAGE_SIZE) {
            Page page = client.listPage(query.withPageSize((int) limit));
            if (page.items().size() == limit || !page.more()) {
                return reader.read(page.items().iterator());
            }
        }
        try (ListingBuffer found = new ListingBuffer()) {
            // Deletions can leave too few keys before the bound.
            for (long before = limit; ; before *= 2) {
                ListQuery bounded = boundedAfter(before, query);
                found.clear();
                all(bounded, listing -> {
                    listing.entries().limit(limit).forEachOrdered(found::add);
                    return found;
                });
                if (found.size() == limit || bounded.equals(query)) {
                    return reader.read(found.iterator());
                }
            }
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    /** Returns a query that currently selects at least the first {@code keys}, and few more. */
    private ListQuery boundedAfter(long keys, ListQuery query) {
        Key next = client.scan(query.withoutValues().withPageSize(PAGE_SIZE))
                .skip(keys)
                .map(KeyValue::key)
                .findFirst()
                .orElse(null);
        return new ListQuery(
                query.prefix(),
                query.reverse() ? next : null,
                query.reverse() ? null : next,
                query.pageSize(),
                query.keysOnly(),
                query.reverse(),
                null);
    }
}
