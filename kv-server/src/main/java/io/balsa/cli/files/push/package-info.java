/** {@code balsa push}, which writes the files of a directory in one transaction. */
@NullMarked
package io.balsa.cli.files.push;

import org.jspecify.annotations.NullMarked;
