/**
 * Lets any server accept what only the leader can execute.
 *
 * <pre>
 *   follower                                                 leader
 *   ForwardingNode ─▶ Forwarder ─▶ Session ── requests ────▶ ForwardedRequests ─▶ Node
 *                                          ◀─ results ──────
 * </pre>
 *
 * <p>Both ends run on the Raft thread and use Raft's connection. Whatever accumulates during a turn travels in one frame.
 */
@NullMarked
package io.balsa.peer.forward;

import org.jspecify.annotations.NullMarked;
