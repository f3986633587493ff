/** The data directory: its layout, lock, identity file and quarantined stores. */
@NullMarked
package io.balsa.storage.datadir;

import org.jspecify.annotations.NullMarked;
