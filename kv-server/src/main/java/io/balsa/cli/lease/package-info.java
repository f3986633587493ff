/** The commands {@code lease}, {@code lock} and {@code elect}. */
@NullMarked
package io.balsa.cli.lease;

import org.jspecify.annotations.NullMarked;
