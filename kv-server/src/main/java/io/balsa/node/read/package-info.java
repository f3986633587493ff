/** Confirms and executes reads. */
@NullMarked
package io.balsa.node.read;

import org.jspecify.annotations.NullMarked;
