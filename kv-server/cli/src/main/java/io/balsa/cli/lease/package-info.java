/** The command {@code lease}. */
@NullMarked
package io.balsa.cli.lease;

import org.jspecify.annotations.NullMarked;
