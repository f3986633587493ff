/** Validates a server's settings against the host and the data directory before it starts. */
@NullMarked
package io.balsa.server.check;

import org.jspecify.annotations.NullMarked;
