/** The commands {@code access}, {@code role}, {@code user} and {@code token}. */
@NullMarked
package io.balsa.cli.auth;

import org.jspecify.annotations.NullMarked;
