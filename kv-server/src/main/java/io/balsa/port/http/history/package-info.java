/** The versions of a key, and the administration of history. Reads at a revision are part of {@code keys}. */
@NullMarked
package io.balsa.port.http.history;

import org.jspecify.annotations.NullMarked;
