/** Communication between servers: connections and frames in {@code transport}, and writes in {@code forward}. */
@NullMarked
package io.balsa.peer;

import org.jspecify.annotations.NullMarked;
