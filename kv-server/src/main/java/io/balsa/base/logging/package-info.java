/** Log configuration and formats, and rate limiting for repeated messages ({@link io.balsa.base.logging.QuietLog}). */
@NullMarked
package io.balsa.base.logging;

import org.jspecify.annotations.NullMarked;
