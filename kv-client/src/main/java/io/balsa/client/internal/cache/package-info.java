/** The in-memory copy of a prefix, which a watch keeps up to date, and its listeners. Start with {@code PrefixCache}. */
@NullMarked
package io.balsa.client.internal.cache;

import org.jspecify.annotations.NullMarked;
