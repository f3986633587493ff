/** The commands {@code status}, {@code member}, {@code leader}, {@code elections} and {@code backup}. */
@NullMarked
package io.balsa.cli.admin;

import org.jspecify.annotations.NullMarked;
