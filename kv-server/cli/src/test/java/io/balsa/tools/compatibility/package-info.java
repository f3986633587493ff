/** The {@code kv-server/compatibility} command, which records releases and runs them together with this build. */
@NullMarked
package io.balsa.tools.compatibility;

import org.jspecify.annotations.NullMarked;
