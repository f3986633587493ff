/** The mapping between files and keys that {@code push} and {@code pull} share: file {@code a/b} is key {@code PREFIX/a/b}. */
@NullMarked
package io.balsa.cli.files;

import org.jspecify.annotations.NullMarked;
