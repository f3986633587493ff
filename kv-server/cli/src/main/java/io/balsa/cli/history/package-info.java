/** The commands that manage the history and undo changes: {@code history}, {@code versions}, {@code diff} and {@code rollback}. */
@NullMarked
package io.balsa.cli.history;

import org.jspecify.annotations.NullMarked;
