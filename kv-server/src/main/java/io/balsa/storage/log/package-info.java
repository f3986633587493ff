/** The Raft log on disk: an LMDB tree, and a write-ahead log for the newest entries. */
@NullMarked
package io.balsa.storage.log;

import org.jspecify.annotations.NullMarked;
