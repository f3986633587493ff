/** The JSON format of transactions, shared by {@code POST /v1/txn} and {@code balsa txn}. */
@NullMarked
package io.balsa.json.txn;

import org.jspecify.annotations.NullMarked;
