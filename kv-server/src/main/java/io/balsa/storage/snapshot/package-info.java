/** The format in which snapshots and backups carry the state; see {@link SnapshotEncoder}. */
@NullMarked
package io.balsa.storage.snapshot;

import org.jspecify.annotations.NullMarked;
