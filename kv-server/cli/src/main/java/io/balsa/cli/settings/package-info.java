/**
 * Reads server settings from a file and the environment. Flags override environment variables, which override the file.
 */
@NullMarked
package io.balsa.cli.settings;

import org.jspecify.annotations.NullMarked;
