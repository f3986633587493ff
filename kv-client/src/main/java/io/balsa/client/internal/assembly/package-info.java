/**
 * Connects the parts of one client, and closes them in order. The recipes and the public classes reach the lower
 * packages through {@code ClientParts}.
 */
@NullMarked
package io.balsa.client.internal.assembly;

import org.jspecify.annotations.NullMarked;
