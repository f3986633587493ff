/** A server's settings as command-line options, from which standalone and embedded servers get their configuration. */
@NullMarked
package io.balsa.server.options;

import org.jspecify.annotations.NullMarked;
