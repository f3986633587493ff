/** Durations and file names that the server and the command line both read. */
@NullMarked
package io.balsa.base.text;

import org.jspecify.annotations.NullMarked;
