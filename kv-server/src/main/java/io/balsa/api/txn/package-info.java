/** The {@code /v1/txn} endpoint: atomic transactions over several keys. */
@NullMarked
package io.balsa.api.txn;

import org.jspecify.annotations.NullMarked;
