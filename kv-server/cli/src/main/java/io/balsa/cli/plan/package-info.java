/** Compares two sets of keys, shows the differences, and applies them as conditional writes. */
@NullMarked
package io.balsa.cli.plan;

import org.jspecify.annotations.NullMarked;
