/** Sends the attempts of calls, alone or in batches. Start with {@code Sender} and {@code BatchingSender}. */
@NullMarked
package io.balsa.client.internal.batch;

import org.jspecify.annotations.NullMarked;
