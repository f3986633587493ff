/** The {@code /v1/txn} endpoint: atomic transactions over several keys. */
@NullMarked
package io.balsa.port.http.txn;

import org.jspecify.annotations.NullMarked;
