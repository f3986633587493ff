/** Log configuration and formats, and rate limiting for repeated messages ({@link io.balsa.logging.QuietLog}). */
@NullMarked
package io.balsa.logging;

import org.jspecify.annotations.NullMarked;
