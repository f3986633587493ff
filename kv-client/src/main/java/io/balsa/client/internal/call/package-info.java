/** The stages between a call and the transport: request batching, observers and futures. */
@NullMarked
package io.balsa.client.internal.call;

import org.jspecify.annotations.NullMarked;
