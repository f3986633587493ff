/** {@code balsa push}, which writes the files of a directory to a prefix. */
@NullMarked
package io.balsa.cli.files.push;

import org.jspecify.annotations.NullMarked;
