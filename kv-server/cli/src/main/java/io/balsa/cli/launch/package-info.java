/**
 * The commands that run a server or work on its data directory: {@code server}, {@code doctor}, {@code recover} and
 * {@code restore}.
 */
@NullMarked
package io.balsa.cli.launch;

import org.jspecify.annotations.NullMarked;
