/**
 * The backup file format. Any server can produce a backup, and {@code balsa restore} creates a new cluster from it.
 *
 * <pre>
 *   {"balsa":"backup","format":1,"cluster":"kon-tiki","index":57,"time":"2027-01-02T03:04:05Z"}\n
 *   length:4 | chunk     repeated for each snapshot chunk (see snapshot/SnapshotEncoder)
 *   0:4
 *   padding | SHA-256    only from the etcd port (see BackupTrailer)
 * </pre>
 *
 * <p>Formats 1 to 4 have the same layout. Each adds kinds of records, those of command versions 5 to 8.
 *
 * <p>The first line is readable with {@code head -1}. Each chunk's checksum also covers all earlier chunks, the last
 * chunk counts the records, and the final zero marks the end, so truncation and corruption are detected.
 */
@NullMarked
package io.balsa.storage.backup;

import org.jspecify.annotations.NullMarked;
