/** The {@code /v1/watch} endpoint, as a stream or a long poll. */
@NullMarked
package io.balsa.port.http.watch;

import org.jspecify.annotations.NullMarked;
