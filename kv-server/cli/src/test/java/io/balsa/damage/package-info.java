/** Enumerates damage to data directories, and checks that one intact copy of a write is enough. */
@NullMarked
package io.balsa.damage;

import org.jspecify.annotations.NullMarked;
