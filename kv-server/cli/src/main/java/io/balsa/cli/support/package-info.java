/** Code shared by all commands: connection options, exit codes, input, output and signal handling. */
@NullMarked
package io.balsa.cli.support;

import org.jspecify.annotations.NullMarked;
