/** The {@code /v1/kv} endpoints: single keys, ranges and appends. */
@NullMarked
package io.balsa.port.http.keys;

import org.jspecify.annotations.NullMarked;
