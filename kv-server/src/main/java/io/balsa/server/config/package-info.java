/** A server's settings, and the listen and advertised addresses derived from them. */
@NullMarked
package io.balsa.server.config;

import org.jspecify.annotations.NullMarked;
