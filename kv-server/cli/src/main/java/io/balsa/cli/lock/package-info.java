/** The commands that take, list and hand over locks, such as {@code lock} and {@code elect}. */
@NullMarked
package io.balsa.cli.lock;

import org.jspecify.annotations.NullMarked;
