package io.balsa.client;

import java.util.List;

/**
 * The result of {@link Txn#list}.
 *
 * @param items the first keys with the prefix, in order
 * @param count the number of keys with the prefix, which may exceed the limit
 */
public record TxnList(List<KeyValue> items, long count) {
    /**
     * Creates an instance from its components.
     *
     * @param items the first keys with the prefix, in order
     * @param count the number of keys with the prefix
     */
    public TxnList {
        items = List.copyOf(items);
    }
}
