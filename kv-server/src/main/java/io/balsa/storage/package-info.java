/**
 * Durable storage for the Raft log and the state machine. Start reading at {@link io.balsa.storage.Store}.
 *
 * <p>The log and the state use separate LMDB environments because their write patterns differ.
 * {@link io.balsa.storage.log.LmdbLog} makes one durable write per turn, which clients wait for. It appends to a
 * write-ahead log, whose entries move to LMDB in bulk. {@link io.balsa.storage.state.BufferedState} buffers changes in
 * memory and checkpoints them in the background. It appends records, because writing them in key order would touch one
 * page each, and locates them with an in-memory index. After a restart, the changes since the last checkpoint are
 * replayed from the log, so the log may be compacted only up to {@link io.balsa.storage.state.BufferedState#durableIndex}.
 *
 * <pre>
 *              Raft thread                                         checkpointer thread
 *  write() ──▶ LmdbLog ──one flush──▶ log/tail ──batched commit──────▶ log/
 *  put() ────▶ BufferedState: active table
 *  applied() ─▶    when full, it becomes the flushing table ─────▶ one commit of table + index ──▶ state/
 *  get() ────▶ active, else flushing, else state/
 *
 *  to a follower:   LmdbSnapshots ◀── one read transaction on state/          (sender thread)
 *  from a leader:   LmdbSnapshots ──▶ state.new/ ──install(): a rename──▶ state/  (receiver, then Raft thread)
 * </pre>
 *
 * <p>Guarantees:
 *
 * <ul>
 *   <li>A completed commit survives a power failure. LMDB flushes its data pages, then its meta page. A block in the
 *       write-ahead log is either complete or ignored.
 *   <li>A corrupt entry or value is never returned. Each has a CRC32C, because LMDB's pages have no checksums. A
 *       corrupt page structure may crash the process or be rejected by LMDB.
 *   <li>Nothing is written after a failed commit, because a later flush could succeed without writing the lost data.
 *   <li>No read transaction outlives its call, because an idle one makes the file grow. Snapshots are the exception,
 *       and are aborted if they stall or disk space runs out.
 *   <li>LMDB's memory is not read after its transaction ends, which could crash the process. Segments are the
 *       exception, because their pages do not change until they are deleted.
 * </ul>
 */
@NullMarked
package io.balsa.storage;

import org.jspecify.annotations.NullMarked;
