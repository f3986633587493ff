/** Decides what each attempt sends and what its result proves. Nothing here has threads or performs I/O. */
@NullMarked
package io.balsa.client.internal.write;

import org.jspecify.annotations.NullMarked;
