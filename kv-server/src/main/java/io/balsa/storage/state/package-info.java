/**
 * Stores the state machine's key-value map on disk. Start reading at {@link io.balsa.storage.state.BufferedState}.
 *
 * <p>Updating values in a B+ tree rewrites a page for almost every change. This package therefore appends values in
 * write order, as a log-structured store does, and uses LMDB for atomic commits and for the order of the keys. It needs
 * no write-ahead log, because the Raft log already holds every change since the last checkpoint.
 *
 * <h2>Vocabulary</h2>
 *
 * <ul>
 *   <li>A <em>memtable</em> ({@code MemTable}) holds recent changes in memory. The <em>active</em> memtable
 *       receives new changes, while the <em>flushing</em> one is being written to disk.
 *   <li>The <em>write buffer</em> ({@code WriteBuffer}) is off-heap memory in which the memtables keep large values
 *       that overwrite a key. While it absorbs many overwrites, checkpoints are deferred ({@code CheckpointDeferral}).
 *   <li>A <em>checkpoint</em> is one LMDB transaction that stores a memtable together with the index of the last
 *       log entry that it reflects.
 *   <li>A <em>record</em> contains a key and either its value or a removal marker. The record with a key's current
 *       value is <em>live</em>, and all others are <em>garbage</em>.
 *   <li>A <em>segment</em> ({@code Segment}) is an immutable, numbered sequence of records, stored as one LMDB
 *       value of normally up to 256 KiB. A record's <em>location</em> is its segment's number and its offset there.
 *   <li>The <em>sorted key list</em> contains every key, without its value, as an LMDB key ({@code StateLayout}).
 *       Range scans use it, and only creating or deleting a key changes it. A key that is too long for LMDB is
 *       split into chunks ({@code KeyNode}).
 *   <li>The <em>key index</em> ({@code KeyIndex}) is an off-heap hash table from each key to the location of its
 *       live record. It is not stored, but rebuilt from the segments at startup.
 *   <li><em>Cleaning</em> is the compaction of segments: it copies the live records out of the oldest segments, so
 *       that those can be deleted.
 * </ul>
 *
 * <h2>The life of a change</h2>
 *
 * <ol>
 *   <li>The Raft thread applies a committed entry, and puts its changes into the active memtable. They are visible
 *       immediately, because a read checks the active memtable, then the flushing one, and then the key index.
 *   <li>When the active memtable is large or old enough, the two memtables swap roles. This happens only between
 *       entries, so a checkpoint never contains part of an entry. If the new active memtable fills up before the
 *       checkpoint completes, the Raft thread stops applying entries.
 *   <li>The checkpointer thread ({@code Checkpointer}, {@code CheckpointWriter}) cleans old segments if there is
 *       too much garbage, appends the flushing memtable's records to new segments, updates the sorted key list, and
 *       commits. It only reads the key index, and collects the updates to it in {@code IndexChanges}.
 *   <li>Once the commit is durable, the Raft thread applies those updates and empties the flushing memtable. From
 *       then on, reads find the record directly in LMDB's memory map, and the Raft log may be compacted up to the
 *       checkpoint. The key index never changes during a checkpoint, so neither thread needs a lock.
 *   <li>A later change of the same key turns the record into garbage. Cleaning eventually reaches its segment and
 *       copies the remaining live records. The following checkpoint deletes the segment, because only then has the key
 *       index stopped referring to it.
 * </ol>
 *
 * <h2>Recovery and snapshots</h2>
 *
 * <p>A crash loses the memtables, but never part of a checkpoint. The server opens the last checkpoint, and Raft
 * applies the later entries again.
 *
 * <p>A snapshot ({@code LmdbSnapshots}) is the last checkpoint, read in one LMDB transaction. The receiver writes it to
 * a new environment, builds the key index, and installs it by renaming the file.
 */
@NullMarked
package io.balsa.storage.state;

import org.jspecify.annotations.NullMarked;
