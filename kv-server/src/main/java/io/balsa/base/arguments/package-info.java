/** Checks of command-line arguments, shared by the server's options and the commands. */
@NullMarked
package io.balsa.base.arguments;

import org.jspecify.annotations.NullMarked;
